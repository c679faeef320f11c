import SQLTypes

extension SQLError {
  package static func outOfWorkMemory(_ limit: String) -> SQLError {
    SQLError(
      .outOfMemory, "the statement needs more memory on the compute node than work_mem allows",
      detail: "The limit is \(limit).",
      hint: "Add conditions that leave fewer rows, or raise work_mem for the session.")
  }
}

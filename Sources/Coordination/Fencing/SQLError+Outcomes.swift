import SQLTypes

extension SQLError {
  /// For a transaction that began in an epoch which has ended.
  package static let fenced = SQLError(
    .serializationFailure, "the transaction was rolled back because its compute node was fenced",
    detail: "The node did not answer for a while, and the cluster went on without it.", hint: "Retry the transaction.")

  /// 08007: the transaction is committed at most once.
  package static func unknownCommit(_ detail: String) -> SQLError {
    SQLError(
      .transactionResolutionUnknown, "it is unknown whether the transaction was committed", detail: detail,
      hint: "Look whether its changes are there before you repeat it.")
  }
}

import CommandSupport
import Metadata

/// The build of a global index in `kunlog migration list` and `show`.
struct IndexBuildDocument: Encodable {
  /// `g` and the index's id.
  let id: String
  let table: String
  let globalIndex: String
  let state: String
  let percent: Int
  let rows: UInt64?
  let remark: String

  init(_ build: GlobalIndexBuild) {
    (id, table, globalIndex) = ("g\(build.index.id)", build.tableName, build.index.name)
    (state, percent, remark) = (build.state.status, build.percent, build.state.failure ?? "")
    rows = build.state.phase == .filling ? build.state.progress.rowCount : nil
  }

  static func text(_ builds: [Self]) -> String {
    var text = TextTable(header: ["id", "table", "global index", "state", "%", "rows", "remark"])
    for build in builds {
      let rows = build.rows.map { "\($0)" } ?? ""
      text.add([build.id, build.table, build.globalIndex, build.state, "\(build.percent)", rows, build.remark])
    }
    return text.text
  }

  var text: String {
    var lines = ["migration \(id)", "  table     \(table)", "  kind      build of global index \(globalIndex)"]
    lines.append("  state     \(state), \(percent) %")
    if let rows { lines.append("  progress  \(rows) rows") }
    if !remark.isEmpty { lines.append("  remark    \(remark)") }
    return lines.joined(separator: "\n")
  }
}

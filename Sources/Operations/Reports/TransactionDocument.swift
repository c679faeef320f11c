import Coordination
import Metadata

/// A transaction as JSON.
package struct TransactionDocument: Encodable {
  var transaction: String?
  var gtid: String?
  var state: String
  var ageMilliseconds: UInt64
  var shards: [UInt32]
  var waitsFor: [String]
  var decisionIndex: UInt64?

  package init(_ report: TransactionReport) {
    transaction = report.name.isEmpty ? nil : report.name
    gtid = report.id.map { "\($0)" }
    state = report.state.rawValue
    ageMilliseconds = report.ageMilliseconds
    shards = report.shards.map(\.rawValue)
    waitsFor = report.waitsFor
    decisionIndex = report.decisionIndex
  }
}

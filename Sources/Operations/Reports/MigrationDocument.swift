import Coordination
import Metadata

/// A migration as JSON and in tables.
package struct MigrationDocument: Encodable {
  package var id: UInt64
  package var tablet: UInt64
  /// With its schema; nil: the table was dropped.
  package var table: String?
  /// `split into 4 pieces`; nil for a move.
  package var reshaping: String?
  package var source: UInt32
  package var target: UInt32
  package var state: String
  package var percent: Int
  package var attempt: UInt32
  package var isPaused: Bool
  package var remark: String
  package var reason: String
  package var snapshotBytes: UInt64?
  package var keepsSource: Bool
  /// open, requested or lost; nil: there is none.
  package var wayBack: String?
  package var maximumLagMilliseconds: UInt32
  package var maximumBytesPerSecond: UInt64
  package var isVerified: Bool
  var bytes: UInt64?
  var totalBytes: UInt64?
  var rows: UInt64?
  var bytesPerSecond: UInt64?
  var lagMilliseconds: UInt64?
  var secondsLeft: UInt64?
  package var startedIndex: UInt64
  package var changedIndex: UInt64

  package init(_ migration: Migration, _ image: Image) {
    let plan = migration.plan
    id = plan.id.rawValue
    tablet = plan.tabletID.rawValue
    table = image.tableName(of: plan)
    reshaping = plan.options.reshaping?.text
    source = plan.source.rawValue
    target = plan.target.rawValue
    state = migration.outcome?.text ?? migration.phase.text
    percent = migration.percent
    attempt = migration.attempt
    isPaused = migration.isPaused
    remark = migration.remark
    reason = plan.reason
    snapshotBytes = migration.snapshot?.lengthBytes
    keepsSource = plan.options.keepsSource
    wayBack = migration.wayBack?.text
    maximumLagMilliseconds = plan.options.maximumLagMilliseconds
    maximumBytesPerSecond = plan.options.bytesPerSecond
    isVerified = plan.options.isVerified
    let progress = migration.progress
    bytes = progress?.bytes
    totalBytes = progress?.totalBytes
    rows = progress?.rows
    bytesPerSecond = progress?.bytesPerSecond
    lagMilliseconds = progress?.lagMilliseconds
    secondsLeft = progress?.secondsLeft
    startedIndex = migration.startedIndex
    changedIndex = migration.changedIndex
  }
}

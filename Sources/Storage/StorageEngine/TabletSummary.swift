import Metadata
import SQLTypes

/// What is needed of a tablet to compare it with the metadata.
package struct TabletSummary: Sendable, Hashable {
  /// Indexes other than the primary key.
  package var indexes: Set<ObjectID>
  /// Incremented by each TRUNCATE.
  package var generation: UInt64
  /// The last log entry that changed it.
  package var appliedIndex: UInt64
  /// `TableDefinition.definitionIndex` of its table.
  package var definitionIndex: UInt64
  /// Definitions that the engine has refused, with the reasons; the same on every replica. The tablet is unusable until
  /// they are dropped. They count as created, so that they are not tried again and again.
  package var refusals: [TabletPart: String]
  /// Whether it listed its changes for a copy (`TabletChange.beginShadow`) when it was opened.
  package var notesChanges = false
  /// Whether another version of ICU has sorted some of its indexes. The engine mends that before it uses the tablet.
  package var hasOutdatedOrder = false
  /// How many `TabletConflict`s it has. With any, the tablet is set aside.
  package var conflicts = 0
  /// This replica has no usable file of it, and passes over its entries. The other fields mean nothing.
  package var isLost = false
  /// Whether statements may read and write it.
  package var isUsable: Bool { refusals.isEmpty && conflicts == 0 && !isLost }
  package init(
    indexes: Set<ObjectID>, generation: UInt64, appliedIndex: UInt64, definitionIndex: UInt64 = 0,
    refusals: [TabletPart: String] = [:]
  ) {
    self.indexes = indexes
    self.generation = generation
    self.appliedIndex = appliedIndex
    self.definitionIndex = definitionIndex
    self.refusals = refusals
  }

  package static var lost: TabletSummary {
    var summary = TabletSummary(indexes: [], generation: 0, appliedIndex: 0)
    summary.isLost = true
    return summary
  }

  /// Whether the entry is still to be applied to it.
  package func awaits(_ index: UInt64) -> Bool { appliedIndex < index && !isLost }

  /// Whether the tablet has this definition of its table, and exactly these indexes.
  package func isDefined(as table: TableDefinition, _ all: [IndexDefinition]) -> Bool {
    definitionIndex == table.definitionIndex && indexes == Set(all.filter { !$0.isRowKey }.map(\.id))
  }
}

/// A replica's copy of a tablet's rows for the definition that its table is to get.
package struct TabletShadow: Sendable, Equatable {
  /// The rows copied so far.
  package var rows: UInt64 = 0
  /// All rows are copied, and the copy follows the tablet closely.
  package var isReady = false
  /// Why the rows do not fit the definition, or cannot be copied.
  package var failure: SQLError?
  package init(rows: UInt64 = 0, isReady: Bool = false, failure: SQLError? = nil) {
    self.rows = rows
    self.isReady = isReady
    self.failure = failure
  }
}

/// A part of a tablet's definition that an engine can refuse.
package enum TabletPart: Sendable, Hashable {
  case table
  case index(ObjectID)
}

extension TabletSummary {
  /// The error for statements on a tablet that is lost or set aside (XX001) or has refused definitions (58000); nil if it is
  /// usable.
  ///
  /// - Parameters:
  ///   - table: the table's name in the metadata.
  ///   - index: finds the name of an index.
  package func refusal(of table: String, index: (ObjectID) -> String?) -> SQLError? {
    if isLost {
      return SQLError(
        .dataCorrupted, "table \"\(table)\" cannot be used: this replica's file of it is damaged or missing",
        hint: "The replica fetches it from another one. If none has it, restore the table from a backup.", table: table)
    }
    if conflicts > 0 {
      return SQLError(
        .dataCorrupted, "table \"\(table)\" is set aside: committed changes conflict with its rows",
        detail: "Changes that were not applied: \(conflicts). All others are in the table.",
        hint: "An operator lists them and brings the table back with kunlog table recover.", table: table)
    }
    if let reason = refusals[.table] {
      return SQLError(
        .systemError, "table \"\(table)\" cannot be used: the storage engine refused its definition", detail: reason,
        hint: "Drop the table.", table: table)
    }
    let indexes = refusals.keys.compactMap { if case .index(let id) = $0 { id } else { nil } }
    guard let id = indexes.min(), let reason = refusals[.index(id)] else { return nil }
    let name = index(id) ?? "\(id)"
    return SQLError(
      .systemError, "table \"\(table)\" cannot be used: the storage engine refused the definition of index \"\(name)\"",
      detail: reason, hint: "Drop the index.", table: table)
  }
}

import Metadata

/// A search in the history. An event must satisfy all conditions.
package struct HistoryQuery: Sendable {
  /// Indexes of records; inclusive.
  package var from: UInt64 = 0
  package var to = UInt64.max
  /// Kinds, families, requester and times.
  package var selection = RecordSelection()
  /// Events that concern an object of this name, or what belongs to it.
  package var object: ObjectReference?
  /// Events whose `FoundEvent.object` has one of these names, in any letter case. Empty: all.
  package var names: [String] = []
  /// Leaves out outcomes of transactions, reservations of sequences and progress of moves.
  package var skipsRoutine = false
  package var isNewestFirst = false
  package var withTexts = false
  /// In records.
  package var limit = Int.max

  package init() {}
}

/// What is known of a search before its records.
package struct HistoryHead: Sendable, Equatable {
  /// Of the query's object.
  package var lives: [ObjectRegister.Life] = []
  /// Set if it has none.
  package var notFound: String?
  /// Whether all records that are not routine are kept, since the cluster's first one.
  package var isComplete = false
  /// The first index at which the node can compute an image.
  package var firstImageIndex: UInt64 = 0

  package init() {}
}

package struct FoundEvent: Sendable, Equatable {
  /// Its place in the record.
  package var ordinal: Int
  /// Places in `HistoryHead.lives`.
  package var lives: [Int]
  package var object: ShownObject?
  /// As `kunlog log show` prints it, if the query asks for that.
  package var text: String

  package init(ordinal: Int, lives: [Int], object: ShownObject?, text: String) {
    (self.ordinal, self.lives, self.object, self.text) = (ordinal, lives, object, text)
  }
}

package struct FoundRecord: Sendable, Equatable {
  /// With all its events, as `Record.shown`.
  package var record: Record
  package var events: [FoundEvent]
  /// The records with notes about it.
  package var notes: [UInt64]
  /// Whether an older version has left a password in the logged record.
  package var holdsPassword: Bool

  package init(_ logged: Record, events: [FoundEvent], notes: [UInt64]) {
    (record, holdsPassword, self.events, self.notes) = (logged.shown, logged.holdsPassword, events, notes)
  }

  /// What has led to the record: all definitions of its transaction. nil if it tells none.
  package var statements: String? {
    let texts = record.statements.map(\.text)
    return texts.isEmpty ? nil : texts.joined(separator: ";\n")
  }
}

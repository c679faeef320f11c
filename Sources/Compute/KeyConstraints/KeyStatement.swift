import Metadata
import SQLTypes

/// Describes a statement that checks keys or carries out a foreign key's action. Plans are cached by this value.
package struct KeyStatement: Sendable, Hashable {
  /// What to do with the rows that refer to the keys.
  enum ReferencePurpose: Hashable {
    /// Return each key to which a row refers.
    case findKeys
    /// For a key that refers to its own table: return the key to which each row refers, and then the row's own.
    case findChildren
    case lockOne
    case delete
    /// ON DELETE or ON UPDATE with SET NULL or SET DEFAULT.
    case reset(toNull: Bool, isDelete: Bool)
    /// Assign a new key, whose values follow those of the only old key.
    case update
  }

  /// What to do with the rows that conflict with the keys.
  enum IndexPurpose: Hashable {
    /// Return a key that two rows have. For an exclusion constraint, return the keys of both rows.
    case findViolation
    /// Return any key that two rows of a unique index have. It takes no keys.
    case findDuplicate
    case findOne
    /// Return each key that a row has, followed by the value of this column, from 0.
    case locate(Int)
    case lock
    case delete
  }

  enum Subject: Hashable {
    case foreignKey(ObjectID, ReferencePurpose)
    case index(ObjectID, IndexPurpose)
  }

  let subject: Subject
  /// The index that it searches; nil for a foreign key.
  package var indexID: ObjectID? { if case .index(let id, _) = subject { id } else { nil } }
  let keyCount: Int
  /// For each part of the keys, whether it is null in all of them. Such parts have no parameters.
  let isNull: [Bool]
  /// Whether a key has a character that `TextCollation.general` takes for equal to others, unlike its former collation.
  var hasEmoji = false

  /// A measure of the work to plan it.
  package var comparisonCount: Int { keyCount * isNull.count }

  /// Whether it carries out ON DELETE SET NULL or SET DEFAULT.
  package var resetsAfterDelete: Bool { if case .foreignKey(_, .reset(_, true)) = subject { true } else { false } }
}

/// A `KeyStatement` with the values of its parameters.
package struct BoundKeyStatement {
  package let statement: KeyStatement
  package let values: [StoredValue]

  /// - Parameter keys: one key, or one of `batches`.
  init(_ subject: KeyStatement.Subject, keys: [[StoredValue]], newKey: [StoredValue] = [], hasEmoji: Bool = false) {
    statement = KeyStatement(subject: subject, keyCount: keys.count, isNull: keys[0].map(\.isNull), hasEmoji: hasEmoji)
    values = keys.joined().filter { !$0.isNull } + newKey
  }

  /// Returns a key that two rows of the unique index have, or no row.
  package static func duplicate(in index: ObjectID) -> Self { Self(.index(index, .findDuplicate), keys: [[]]) }

  /// Splits keys into batches for one statement each. To need few plans, a batch has one key or repeats its last key up to `size`,
  /// and all its keys have nulls in the same parts.
  static func batches(_ keys: [[StoredValue]], of size: Int) -> [[[StoredValue]]] {
    groupedByNulls(keys).flatMap { keys in
      stride(from: 0, to: keys.count, by: size).map { start in
        let batch = Array(keys[start..<min(start + size, keys.count)])
        return batch.count == 1 ? batch : batch + Array(repeating: batch[batch.count - 1], count: size - batch.count)
      }
    }
  }

  private static func groupedByNulls(_ keys: [[StoredValue]]) -> [[[StoredValue]]] {
    guard keys.joined().contains(.null) else { return [keys] }
    let places = Dictionary(grouping: keys.indices) { keys[$0].map(\.isNull) }
    return places.values.sorted { $0[0] < $1[0] }.map { $0.map { keys[$0] } }
  }
}

import SQLTypes

/// One thing that ALTER TABLE does. Columns and constraints are named as they are called when its turn comes. On a partitioned table it
/// concerns the partitions too, where PostgreSQL does so.
package indirect enum TableAction: Sendable, Hashable {
  /// - Parameter missingValue: what rows that are there have in it; nil: NULL.
  case addColumn(ColumnDraft, missingValue: StoredValue?)
  /// With the indexes, keys and owned sequences over it. Checks and views that read it have been dropped before.
  case dropColumn(String)
  case renameColumn(String, to: String)
  /// nil: DROP DEFAULT. Of a generated column: its expression, or DROP EXPRESSION.
  case setDefault(String, expression: String?)
  /// Whoever asks for NOT NULL has looked at the rows.
  case setNotNull(String, Bool)
  /// - Parameter storageExpression: see `ColumnConversion`; nil: values stay as they are.
  case setType(String, SQLType, storageExpression: String?)
  /// nil: DROP IDENTITY. The sequence is for a column that was none.
  case setIdentity(String, ColumnDefinition.Identity?, OwnedSequenceDraft?)
  /// Whoever asks has looked at the rows, as for keys.
  case addCheck(CheckDraft)
  case addKey(KeyDraft)
  case dropConstraint(String)
  case renameConstraint(String, to: String)
  /// New texts for the check of that name.
  case replaceCheck(CheckDefinition)
  /// Another text with the same meaning for the defaults, checks, index expressions and partition keys that have this one.
  case replaceExpression(String, with: String)
  /// For a range partition of this table, it moves the lower bound (`FeatureLevel.moreDefinitions`).
  case attachPartition(ObjectID, PartitionBound)
  case detachPartition(ObjectID)
  /// Added as NOT VALID; the caller checks existing rows, then validates.
  case addForeignKey(ForeignKeyDraft)
  /// All rows satisfy the foreign key of that name.
  case validateForeignKey(String)
  case alterForeignKey(String, isDeferrable: Bool, isInitiallyDeferred: Bool)
}

/// What changes about any relation or schema.
package enum ObjectChange: Sendable, Hashable {
  case name(String)
  case schema(ObjectID)
  case owner(ObjectID)
}

/// How a change of type brings a column's values to their new form.
package struct ColumnConversion: Sendable, Hashable {
  /// The record with the change; 0: this one, in the record itself.
  package var recordIndex: UInt64
  /// See `TableDefinition.attributeNumber`.
  package var attribute: Int
  /// In the storage engine's dialect. Columns are called by `columnName`, whatever their names are by then.
  package var storageExpression: String
  package init(recordIndex: UInt64 = 0, attribute: Int, storageExpression: String) {
    self.recordIndex = recordIndex
    self.attribute = attribute
    self.storageExpression = storageExpression
  }

  /// What `storageExpression` calls the column with that number.
  package static func columnName(_ attribute: Int) -> String { "_kunlog_column_\(attribute)" }

  /// An expression over one table's columns for another one with the same columns, whose attribute numbers may differ.
  package static func renumbered(_ expression: String, from table: TableDefinition, to other: TableDefinition) -> String
  {
    guard (table.droppedAttributes, table.declaredPositions) != (other.droppedAttributes, other.declaredPositions)
    else { return expression }
    let prefix = Array(columnName(0).utf8.dropLast())
    var result: [UInt8] = []
    var rest = Array(expression.utf8)[...]
    var isInLiteral = false
    while let byte = rest.first {
      if !isInLiteral, rest.starts(with: prefix) {
        let digits = rest.dropFirst(prefix.count).prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        if let position = Int(String(decoding: digits, as: UTF8.self)).flatMap(table.column(ofAttribute:)) {
          result += columnName(other.attributeNumber(ofColumn: position)).utf8
          rest = rest[digits.endIndex...]
          continue
        }
      }
      if byte == UInt8(ascii: "'") { isInLiteral.toggle() }
      result.append(rest.removeFirst())
    }
    return String(decoding: result, as: UTF8.self)
  }

  /// A definition keeps the conversions of this many earlier records. No tablet lags further behind.
  package static let maximumRecords = 16
}

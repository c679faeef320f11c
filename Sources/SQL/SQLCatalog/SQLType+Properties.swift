import Metadata
import SQLTree
import SQLTypes

extension SQLType {
  /// Whether values of both types are stored in one form, and are equal by one rule that a list of keys can express.
  package func comparesLike(_ other: SQLType) -> Bool {
    sqliteColumnType == other.sqliteColumnType && equalityCollation == other.equalityCollation
      && sqliteColumnType != "REAL" && groupingFunction == nil && other.groupingFunction == nil
  }

  /// Whether `MergeKey` knows the order of its stored values.
  package var isMergedAsStored: Bool {
    groupingFunction == nil && sqliteOrderCollation == sqliteCollation && sqliteCollation != "PG_JSONB"
  }

  /// For columns that cannot have values above `Int64.max`: the signed type in place of the unsigned one.
  package var withoutLargeValues: SQLType { self == .unsignedBigint ? .int8 : self }

  /// Whether it is `char(n)` or an array of that.
  package var isPadded: Bool { oid == SQLType.bpchar.oid || oid == SQLType.bpcharArray.oid }

  /// The modifier with which `pg_in` reads a stored element or field of this type.
  package var readingModifier: Int { keepsBlanks ? Int(modifier) : -1 }

  /// The type without its modifier, unless values are padded to that length.
  package var paddedBase: SQLType { isPadded ? base.with(modifier: modifier) : base }
}

extension FunctionSignature {
  /// Whether it tells a time that moves on within a transaction.
  package var readsClock: Bool {
    argumentTypes.isEmpty && (name == "statement_timestamp" || name == "clock_timestamp" || name == "timeofday")
  }

  /// Whether it compares stored values by SQLite's own operator, so that indexes can be used.
  package var isNativeComparison: Bool {
    guard case .inline(let text) = implementation else { return false }
    return text.hasPrefix("($1") && !text.contains("(pg_") && text.hasSuffix("$2)")
  }

  /// The language that `ordered` has given it, if it compares whole texts. An index may then have the order.
  package var language: TextCollation? {
    guard case .inline(let sql) = implementation, hasLanguage,
      let oid = sql.split(separator: "_" as Character).last.flatMap({ UInt16($0.prefix(while: \.isNumber)) }),
      case let language = TextCollation(oid: oid), language.locale != nil
    else { return nil }
    return ordered(as: SQLType.text.with(collation: language)).implementation == implementation ? language : nil
  }

  /// Whether `ordered` has given it the order of a language.
  package var hasLanguage: Bool {
    if case .inline(let sql) = implementation { sql.contains(SQLType.localeCollationPrefix) } else { false }
  }

  /// A comparison, `min` or `max` in the order of the type; other functions stay as they are.
  package func ordered(as type: SQLType) -> FunctionSignature {
    let own = kind != .infixOperator && type.holdsNames ? type.namesCollation : type.sqliteOrderCollation
    guard let collation = own, kind == .infixOperator || name == "min" || name == "max" else {
      return self
    }
    // The inner parentheses tell `isNativeComparison` that the column's own collation has another order.
    let sql = FunctionImplementation.inline(
      kind == .infixOperator ? "(($1 COLLATE \(collation)) \(name) $2)" : "\(name)($1 COLLATE \(collation))")
    return FunctionSignature(
      kind: kind, name: name, argumentTypes: argumentTypes, resultType: resultType, isStrict: isStrict,
      implementation: sql, parts: parts.map { _ in AggregateParts(partial: sql, combine: sql) })
  }
}

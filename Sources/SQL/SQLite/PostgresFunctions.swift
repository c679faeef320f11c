import SQLTypes

/// PostgreSQL's functions, aggregates and collations on SQLite, under the names of ``FunctionCatalog``.
package enum PostgresFunctions {
  /// Registers all of them on a connection, with the context of its session.
  package static func register(on database: SQLiteDatabase, context: SessionContext) throws(SQLiteError) {
    for function in allScalars { try database.register(function, context: context) }
    for aggregate in allAggregates { try database.register(aggregate, context: context) }
    try connect(database, to: context)
  }

  /// The same, but most functions only once the schema or a statement names them. Afterwards no other connection may change the
  /// schema, and no database may be attached.
  package static func registerAsNeeded(on database: SQLiteDatabase, context: SessionContext) throws(SQLiteError) {
    var needed = try NeededFunctions(on: database, context: context)
    try connect(database, to: context)
    for schema in try database.prepare("PRAGMA database_list").all() {
      for row in try database.prepare("SELECT sql FROM \"\(schema[1].textValue ?? "")\".sqlite_master").all() {
        try needed.register(namedIn: row[0].textValue ?? "", on: database)
      }
    }
    database.neededFunctions = needed
  }

  private static func connect(_ database: SQLiteDatabase, to context: SessionContext) throws(SQLiteError) {
    for collation in collations { try database.register(collation) }
    NeededCollations.install(on: database, context: context)
    context.connection = database
  }

  static let allScalars = scalars + TranslationFunctions.scalars
  static let allAggregates = aggregates + DistinctAggregates.aggregates

  private static let ofRareTypes = [
    CryptoFunctions.all, VectorFunctions.all, BitFunctions.all, MoneyFunctions.all, LabelPathFunctions.all,
    MultirangeFunctions.all, SizeFunctions.all, SQLJSONFunctions.all, UUIDFunctions.all, NewerFunctions.all,
  ].flatMap(\.self)

  package static let scalars: [ScalarFunction] =
    ofRareTypes + NumberFunctions.all + FloatFunctions.all + DegreeFunctions.all + TextScalarFunctions.all
    + DateTimeScalarFunctions.all
    + TimeWithZoneFunctions.all + SessionFunctions.all + JSONFunctions.all + ArrayFunctions.all + RegexFunctions.all
    + TemplateFunctions.all + LetterCaseFunctions.all + RowFunctions.all + KeptValueFunctions.all
    + JSONMemberFunctions.all
    + EnumFunctions.all + NetworkFunctions.all + JSONPathFunctions.all + RangeFunctions.all
    + RecordFunctions.all + ArrayPartFunctions.all + HstoreFunctions.all + MySQLCalls.all
    + TextSearchFunctions.all + RecordedSessionFunctions.all + FrameFunctions.all + RangeBoundFunctions.all
  package static let aggregates: [AggregateFunction] =
    AggregateFunctions.all + [IndexKeyFunctions.rarest] + VectorFunctions.aggregates + MultirangeFunctions.aggregates

  /// Collations for types whose stored text does not sort by its bytes. Texts that are no valid values are sorted by
  /// their bytes.
  static let collations: [Collation] =
    [
      Collation(numeric.name) { left, right in
        guard let first = SmallDecimal(left), let second = SmallDecimal(right) else {
          return numeric.compare(left, right)
        }
        return first.compare(second)
      },
      // Columns and indexes use them, so their order must never change.
      collation("PG_JSONB") { text throws(SQLError) in
        try JSONParser.parse(text)
      } order: {
        $0.compareForIndex($1)
      },
      collation("PG_JSONB_ORDER") { text throws(SQLError) in
        try JSONParser.parse(text)
      } order: {
        $0.compare($1)
      },
      Collation(SQLType.foldedCollation) { FoldedText.compare($0, $1) },
      Collation("PG_CITEXT") { LetterCase.compareLowered($0, $1) },
      collation("PG_TIMETZ") { text throws(SQLError) in
        try TimeWithZone(stored: text)
      } order: {
        let (left, right) = ($0.comparisonKey, $1.comparisonKey)
        return left < right ? -1 : left > right ? 1 : 0
      },
    ] + arrays

  private static let numeric = collation("PG_NUMERIC") { text throws(SQLError) in
    try NumericValue(stored: text)
  } order: {
    $0.compare($1)
  }

  /// Arrays compare by their elements.
  private static let arrays = SQLType.orderedArrays.map { type in
    collation(type.sqliteOrderCollation ?? "") {
      $0
    } order: {
      ValueOrder.compareByValue(.text($0), .text($1), as: type)
    }
  }

  private static func collation<Value>(
    _ name: String, _ read: @escaping @Sendable (String) throws(SQLError) -> Value,
    order: @escaping @Sendable (Value, Value) -> Int
  ) -> Collation {
    Collation(name) { left, right in
      if left.elementsEqual(right) { return 0 }
      guard let first = try? read(String(decoding: left, as: UTF8.self)),
        let second = try? read(String(decoding: right, as: UTF8.self))
      else { return left.lexicographicallyPrecedes(right) ? -1 : 1 }
      return order(first, second)
    }
  }
}

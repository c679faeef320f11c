import Metadata
import SQLTree
import SQLTypes

/// Writes typed expressions and queries as SQLite's SQL. Constants and parameters become ?1, ?2 …, so that a storage
/// node reuses one prepared statement for all values. Every expression is written as one operand.
///
/// Relations are named `r<id>`, with the catalog's column names; columns of subqueries are `c1`, `c2` …, common tables
/// `q<id>`. Tables of tablets are slots of the template.
package struct SQLWriter {
  /// How a table of the range table is written.
  package enum TableName: Hashable {
    /// A tablet: slot of the template.
    case slot(Int)
    /// A table of the compute node's SQLite.
    case local(String)
    /// The tablet that the statement writes: columns are qualified by its name.
    case written(Int)
    /// `excluded` of ON CONFLICT.
    case excluded
    /// Columns without a table name: CHECK.
    case bare
  }
  /// Where the SQL runs: a storage node cannot evaluate the compute node's functions.
  package enum Place { case storage, compute }

  package var rangeTable: RangeTable
  let place: Place
  package var tables: [Int: TableName]
  /// SQL that replaces an expression, such as a column of an inner query: for plans in two steps.
  package var replacements: [TypedExpression: SQLText] = [:]
  package private(set) var parameters: [PlanParameter] = []
  private var places: [PlanParameter: Int] = [:]
  /// Writes constants into the SQL: for CHECK, whose SQL is stored.
  package var inlinesConstants = false
  /// Constants beyond this number are written into the SQL.
  private static let maximumParameters = 30_000
  private var hasWrittenClock = false
  /// Tables that are read through a subquery: see `UnindexedLookups`.
  var lookups: [Int: Lookup] = [:]
  package var storedSubqueries: [Int: Set<Int>] = [:]
  package var fusesArithmetic = false
  /// How likely conditions are, and by relation the columns whose groups must come from a sort: see `ShardQueries`.
  package var likelihoods: [TypedExpression: Double] = [:]
  package var sortedColumns: [Int: Set<Int>] = [:]
  /// The SELECT that reads this relation gets `SQLTemplate.Part.keys`.
  package var narrowedRelation: Int?
  /// nil: SQLite chooses all indexes.
  package var paths: PathPlanner?
  /// By relation; a missing one is read whole.
  package var usedColumns: [Int: Set<Int>] = [:]
  /// The indexes of the plan that is being written.
  var indexNames: [Int: IndexName] = [:]
  /// The path that all subqueries of `FirstKeys` take, while they are written.
  var fixedPath: AccessPath?
  /// False within a `PathChoice`.
  var offersChoices = true
  /// Inside an entry of FROM or WITH, which SQLite may merge into the query around it.
  var isInSource = false
  /// Whether a condition must see the rows of a subquery in their order, so that SQLite must not merge that.
  var sortsSourcesFirst = false
  /// The number of rows after which the reader of the next SELECT stops.
  package var wantedRows: TypedExpression?
  /// Whether the next SELECT is an operand of a set operation, and so can have no ORDER BY.
  var isOperand = false
  /// Inside an expression of RETURNING: see `returning`.
  private(set) var isReturning = false
  /// Inside an expression whose weight is known; see `expression`.
  var isNested = false
  var isInVolatileExpression = false
  /// Set for a volatile query on the compute node, where routines run.
  package var unrepeatableCalls: UnrepeatableCalls?
  /// The places of the volatile values that the current expression repeats; nil outside of expressions.
  var keptPlaces: [ObjectIdentifier: Int]?
  var keptCount = 0
  /// See `RepeatableQuery`.
  package var replayedSites: [ObjectIdentifier: Int] = [:]
  /// Inside a query that may run once for each row of another. The rows of its recursions must not add up.
  var isRepeated = false
  /// The number of expression parts and queries that became common tables.
  var nestedTables = 0
  /// Those of the nearest WITH; nil outside of queries.
  var hoisted: [SQLText]?
  /// The open symbols of SQLite's parser in the deepest part of what is being written.
  var heaviest = 0
  /// The relation whose `Lookup` is being written.
  var lookupRelation: Int?
  /// Whether an index of one of the tables has an expression or a condition.
  let hasIndexedExpressions: Bool
  /// The caller uses the parameters before this number.
  let firstParameter: Int

  package init(rangeTable: RangeTable, place: Place, tables: [Int: TableName], firstParameter: Int = 1) {
    self.rangeTable = rangeTable
    self.place = place
    self.tables = tables
    self.firstParameter = firstParameter
    hasIndexedExpressions = tables.keys.contains {
      let indexes = rangeTable[$0].indexes
      return !indexes.expressions.isEmpty || !indexes.conditions.isEmpty
    }
  }

  /// A writer that continues where another stopped, with relations added since.
  package init(copying other: SQLWriter, rangeTable: RangeTable) {
    self = other
    self.rangeTable = rangeTable
  }

  // MARK: - Parts

  /// `?n` for a value.
  package mutating func parameter(_ parameter: PlanParameter) -> SQLText {
    if let place = places[parameter] { return "\(parameter: place)" }
    parameters.append(parameter)
    let place = firstParameter + parameters.count - 1
    if case .expression(let expression) = parameter, !expression.isStable { return "\(parameter: place)" }
    places[parameter] = place
    return "\(parameter: place)"
  }

  /// The SQL with its slots and the parameters used so far.
  package func template(_ text: SQLText, columnCount: Int) -> SQLTemplate {
    var template = SQLTemplate(parts: text.parts, parameters: parameters(of: text), columnCount: columnCount)
    template.readsClock = hasWrittenClock
    return template
  }

  /// The parameters that the SQL uses: SQLite accepts no value beyond the last placeholder, and some functions are
  /// written without their arguments.
  package func parameters(of text: SQLText) -> [PlanParameter] {
    Array(parameters.prefix(max(0, text.lastParameter - firstParameter + 1)))
  }

  package func column(_ relation: Int, _ index: Int) throws(SQLError) -> SQLText {
    let entry = rangeTable[relation]
    switch entry.source {
    case .table, .virtual:
      if let slot = slot(of: relation), case .table(let table) = entry.source, index >= table.columns.count {
        if entry.columns[index].name == RangeTable.tabletColumn { return SQLText(slot: .tabletID(slot)) }
        if entry.columns[index].name == ExpressionAnalyzer.tableOIDColumn {
          // In GROUP BY and ORDER BY, a number alone is a position.
          guard nullable.contains(relation) else { return "(\(slot: .tableOID(slot)) + 0)" }
          let present = table.columns.first(where: \.isNotNull)?.name ?? RangeTable.rowColumn
          return "(CASE WHEN r\(relation).\(name: present) IS NOT NULL THEN \(slot: .tableOID(slot)) END)"
        }
      }
      let name = SQLText(name: entry.columns[index].name)
      switch tables[relation] {
      case .written(let slot)?: return "\(slot: .table(slot)).\(name)"
      case .bare?: return name
      default: return "r\(relation).\(name)"
      }
    case .excluded:
      guard tables[relation] == .excluded else { return "c\(index + 1)" }
      return "excluded.\(name: entry.columns[index].name)"
    case .lookup(_, let columns, _):
      guard let place = columns.firstIndex(of: index) else { throw SQLError(.internalError, "a lookup lacks a column") }
      return "pg_lookup_value(r\(relation).value + \(place))"
    default: return isPacked(relation) ? packedColumn(relation, index) : "r\(relation).c\(index + 1)"
    }
  }

  private func slot(of relation: Int) -> Int? {
    switch tables[relation] {
    case .slot(let slot)?, .written(let slot)?: slot
    default: nil
    }
  }

  // MARK: - Expressions

  /// The outermost operation of an expression; only `plainExpression` calls it.
  mutating func operation(_ expression: TypedExpression) throws(SQLError) -> SQLText {
    if let indexed = try indexedExpression(expression) { return indexed }
    switch expression {
    case .constant(let value, let type): return constant(value, type)
    case .parameter(let number, _): return parameter(.parameter(number))
    case .column(let relation, let index, _): return try columnValue(relation, index)
    case .call(let call):
      if call.signature.readsClock { hasWrittenClock = true }
      if call.type.isPadded, call.signature.name == TrailingBlanks.trimming, let plain = neverPadded(call.arguments[0])
      {
        return try self.expression(plain)
      }
      if let equality = try equalityWithRange(call) { return equality }
      if let equality = try equalityOfFloats(call) { return equality }
      if let formula = try formula(expression) { return formula }
      guard let likelihood = likelihoods.isEmpty ? nil : likelihoods[expression] else { return try self.call(call) }
      return "likelihood(\(try self.call(call)), \(SQLText(value: .real(likelihood))))"
    case .aggregate(let call): return try aggregate(call)
    case .window(let call): return try window(call)
    case .and(let items): return try chain(items[...], " AND ")
    case .or(let items): return try chain(items[...], " OR ")
    case .not(let value): return "(NOT \(try self.expression(value)))"
    case .isNull(let value, let isNegated):
      return "(\(try self.expression(value)) IS \(isNegated ? "NOT " : "")NULL)"
    case .booleanTest(let value, let test): return "(\(try self.expression(value)) \(test.sqlite))"
    case .distinct(let left, let right, let isNegated, let equality):
      return try distinct(left, right, isNegated, equality)
    case .nullIf(let left, let right, let equality): return try nullIf(left, right, equality)
    case .caseWhen(let branches, let otherwise, _): return try caseWhen(branches, otherwise)
    case .coalesce(let items, _):
      return SQLText.coalesce(try list(items))
    case .extreme(let isGreatest, let items, let type): return try extreme(isGreatest, items, type)
    case .inList(let value, let items, let isNegated): return try inList(value, items, isNegated)
    case .quantified(let signature, let isAll, let value, let array):
      return try quantified(signature, isAll, value, array)
    case .subquery(let subquery): return try self.subquery(subquery)
    case .array(let items, let type):
      if items.isEmpty { return "'{}'" }
      if items[0].type.isArray, place == .storage {
        return
          "pg_in(\(type.stored.oid), '{' || \(try list(items).joined(separator: " || ',' || ")) || '}', \(type.readingModifier))"
      }
      let element = items[0].type.isArray ? type.stored.oid : type.elementType?.stored.oid ?? 0
      return SQLText.call("pg_array_build", ["\(element)"] + (try list(items)), isStored: inlinesConstants)
    case .element(let array, let index, let type):
      let text: SQLText = "pg_array_get(\(try self.expression(array)), \(try self.expression(index)))"
      return "pg_in(\(type.stored.oid), \(text), \(type.readingModifier))"
    case .row(let items): return try record(items)
    case .collate(let value, let collation):
      // A folded column brings its collation along, also through a cast.
      let folding = expression.type.folding
      guard folding?.former ?? .folded != .folded || value.contains({ $0.type.isFolded && $0.type.folding != folding })
      else { return try self.expression(value) }
      return
        "(\(try self.expression(value)) COLLATE \(trusted: SQLType.text.with(collation: collation).sqliteCollation ?? "BINARY"))"
    case .nextValue(let id, _): return "pg_nextval(\(id))"
    }
  }

  /// A record is made in parts, because a function of SQLite takes at most 127 arguments.
  private mutating func record(_ items: [TypedExpression]) throws(SQLError) -> SQLText {
    let fields: [SQLText] = zip(items, try list(items)).map { "\(trusted: $0.type.argument), \($1)" }
    let parts: [SQLText] = stride(from: 0, to: fields.count, by: 60).map {
      "pg_record_make(\(fields[$0...].prefix(60).joined(separator: ", ")))"
    }
    return parts.count == 1 ? parts[0] : "pg_record_join(\(parts.joined(separator: ", ")))"
  }

  package mutating func list(_ items: [TypedExpression]) throws(SQLError) -> [SQLText] {
    var texts: [SQLText] = []
    for item in items { texts.append(try expression(item)) }
    return texts
  }

  /// ` RETURNING …`, empty if there are no items.
  ///
  /// In RETURNING, SQLite (3.40) gives each column the type and NOT NULL of the table's first column: `done IS NULL` is
  /// false, and a bigint behind a float becomes a float. Wrapping the column in a call avoids this.
  package mutating func returning(_ items: [TypedExpression]) throws(SQLError) -> SQLText {
    guard !items.isEmpty else { return "" }
    // The write is then planned row by row, and the compute node computes the items.
    guard !items.contains(where: \.needsPieces) else {
      throw SQLError(.featureNotSupported, "an expression that is nested this deeply is not supported in RETURNING")
    }
    isReturning = true
    defer { isReturning = false }
    return " RETURNING " + (try list(items).joined(separator: ", "))
  }

  mutating func constant(_ value: StoredValue, _ type: SQLType) -> SQLText {
    if value.isNull { return "NULL" }
    // By default, SQLite allows 32766 parameters.
    let isInline = inlinesConstants || parameters.count >= Self.maximumParameters
    return isInline ? SQLText(value: value) : parameter(.constant(value))
  }

  /// Long chains are written as balanced trees: the maximum depth of SQLite's expressions is 1000.
  private mutating func chain(_ items: ArraySlice<TypedExpression>, _ separator: SQLText) throws(SQLError) -> SQLText {
    guard items.count > 100 else {
      return "(\(try list(Array(items)).joined(separator: separator)))"
    }
    let middle = items.startIndex + items.count / 2
    let left = try chain(items[..<middle], separator)
    return "(\(left)\(separator)\(try chain(items[middle...], separator)))"
  }

  private mutating func columnValue(_ relation: Int, _ index: Int) throws(SQLError) -> SQLText {
    switch rangeTable[relation].source {
    case .setFunction(let function): return try setFunctionColumn(function, relation, index)
    case .lockstep(let functions): return try lockstepColumn(functions, relation, index)
    case .table where isReturning && slot(of: relation) != nil:
      let value: SQLText = "ifnull(\(try column(relation, index)), NULL)"
      guard rangeTable[relation].columns[index].type.sqliteColumnType == "REAL" else { return value }
      // RETURNING makes an integer of a whole float. NaN is a text, and sorts after the empty one.
      return "(CASE WHEN \(value) < '' THEN \(value) * 1.0 ELSE \(value) END)"
    default: return try column(relation, index)
    }
  }

  mutating func call(_ call: TypedExpression.Call) throws(SQLError) -> SQLText {
    if place == .storage, PlannerFunctions.isComputeNodeOnly(call) {
      return parameter(.expression(try localExpression(.call(call), isStable: call.signature.volatility != .volatile)))
    }
    let arguments = try arguments(call.arguments, of: call.signature)
    return call.signature.implementation.sql(
      arguments: arguments, types: types(of: call.arguments, for: call.signature), isStored: inlinesConstants)
  }

  /// The expression for the compute node to evaluate; it must not depend on rows.
  package func localExpression(_ expression: TypedExpression, isStable: Bool) throws(SQLError) -> LocalExpression {
    guard expression.relations.isEmpty else {
      throw SQLError(.featureNotSupported, "a function of the catalog over columns of a tablet is not supported here")
    }
    var writer = SQLWriter(rangeTable: rangeTable, place: .compute, tables: [:])
    let text = try writer.expression(expression)
    return LocalExpression(sql: text.plain, parameters: writer.parameters(of: text), isStable: isStable)
  }

  private mutating func caseWhen(
    _ branches: [TypedExpression.TypedBranch], _ otherwise: TypedExpression?
  ) throws(SQLError) -> SQLText {
    var text: SQLText = "(CASE"
    for branch in branches {
      let condition = try expression(branch.condition)
      text += " WHEN \(condition) THEN \(try expression(branch.result))"
    }
    if let otherwise { text += " ELSE \(try expression(otherwise))" }
    return text + " END)"
  }

  // MARK: - Comparisons

  /// The SQL with the collation or key function that makes SQLite compare values of this type as PostgreSQL does.
  package func key(_ text: SQLText, _ type: SQLType) -> SQLText {
    keyCollation(type).map { "\(text) COLLATE \(trusted: $0)" } ?? indexKey(text, type)
  }

  func keyCollation(_ type: SQLType) -> String? {
    place == .compute && type.holdsNames ? type.namesCollation : type.equalityCollation
  }

  /// The same for finding groups of equal values.
  func groupingKey(_ text: SQLText, _ type: SQLType) -> SQLText {
    type.groupingFunction.map { "\(trusted: $0)(\(text))" } ?? key(text, type)
  }

  /// The same as indexes have it. They compare arrays and composite values by their bytes.
  package func indexKey(_ text: SQLText, _ type: SQLType) -> SQLText {
    if let function = type.sqliteKeyFunction { return "\(trusted: function)(\(text))" }
    if let collation = type.sqliteCollation { return "\(text) COLLATE \(trusted: collation)" }
    return text
  }

  /// The same for sorting, where some types use another collation.
  func sortKey(_ text: SQLText, _ type: SQLType) -> SQLText {
    type.sqliteOrderCollation.map { "\(text) COLLATE \(trusted: $0)" } ?? key(text, type)
  }

  /// Whether `=` for these operands is SQLite's own, on their keys.
  func isNative(_ signature: FunctionSignature) -> Bool { signature.isNativeComparison }

  private mutating func distinct(
    _ left: TypedExpression, _ right: TypedExpression, _ isNegated: Bool, _ equality: FunctionSignature
  ) throws(SQLError) -> SQLText {
    let (a, b) = (try expression(left), try expression(right))
    if isNative(equality) { return "(\(key(a, left.type)) IS \(isNegated ? "" : "NOT ")\(b))" }
    let equal = equality.implementation.sql(arguments: [a, b], types: [left.type, right.type])
    let same: SQLText = "(CASE WHEN \(a) IS NULL THEN \(b) IS NULL WHEN \(b) IS NULL THEN 0 ELSE \(equal) END)"
    return isNegated ? same : "(NOT \(same))"
  }

  private mutating func nullIf(
    _ left: TypedExpression, _ right: TypedExpression, _ equality: FunctionSignature
  ) throws(SQLError) -> SQLText {
    let values = try list([left, right])
    let equal = equality.implementation.sql(arguments: values, types: [left.type, right.type])
    return "(CASE WHEN \(equal) THEN NULL ELSE \(values[0]) END)"
  }

  private mutating func inList(
    _ value: TypedExpression, _ items: [TypedExpression], _ isNegated: Bool
  ) throws(SQLError) -> SQLText {
    let left = key(try expression(value), value.type)
    if let array = constantArray(items, value.type) { return try membership(left, in: array, isNegated: isNegated) }
    let keyed = value.type.sqliteKeyFunction != nil
    let list = try self.list(items).map { keyed ? key($0, value.type) : $0 }
    return "(\(left) \(isNegated ? "NOT " : "")IN (\(list.joined(separator: ", "))))"
  }

  private mutating func extreme(
    _ isGreatest: Bool, _ items: [TypedExpression], _ type: SQLType
  ) throws(SQLError) -> SQLText {
    let values = try list(items)
    guard values.count > 1 else { return values[0] }
    let name: SQLText = isGreatest ? "max" : "min"
    // Aggregates must not be in a subquery, and SQLite would compute one with volatile values once for all rows.
    let limit = type.oid == SQLType.interval.oid ? 4 : 8
    guard
      items.contains(where: \.hasAggregate) || values.count <= limit
        || items.contains(where: \.isVolatile) && values.count <= 2 * limit
    else {
      let rows: SQLText =
        "SELECT \(values[0]) AS v UNION ALL VALUES " + values.dropFirst().map { "(\($0))" }.joined(separator: ", ")
      if type.oid == SQLType.interval.oid { return "(SELECT pg_\(name)_interval(v) FROM (\(rows)))" }
      return "(SELECT \(name)(\(sortKey("v", type))) FROM (\(rows)))"
    }
    if type.oid == SQLType.interval.oid {
      return values.dropFirst().reduce(values[0]) { best, next in
        let isBetter: SQLText = "pg_interval_key(\(next)) \(isGreatest ? ">" : "<") pg_interval_key(\(best))"
        return "(CASE WHEN \(best) IS NULL OR \(isBetter) THEN \(next) ELSE \(best) END)"
      }
    }
    // SQLite's max and min of several values are null if one is null, so nulls are replaced by another value.
    let present = values.indices.first { if case .constant(let value, _) = items[$0] { !value.isNull } else { false } }
    let filled = values.indices.map { index in
      if index == present { return values[index] }
      let others = present.map { [values[$0]] } ?? values.indices.filter { $0 != index }.map { values[$0] }
      return "coalesce(\(([values[index]] + others).joined(separator: ", ")))"
    }
    return "\(name)(\(([sortKey(filled[0], type)] + filled.dropFirst()).joined(separator: ", ")))"
  }

  /// ANY or ALL in three-valued logic over the rows of `source`, whose column `t` is the comparison.
  func threeValued(_ source: SQLText, isAll: Bool) -> SQLText {
    isAll
      ? "(SELECT CASE WHEN count(*) = 0 THEN 1 WHEN min(t) = 0 THEN 0 WHEN count(t) < count(*) THEN NULL ELSE 1 END FROM (\(source)))"
      : "(SELECT CASE WHEN count(*) = 0 THEN 0 WHEN max(t) = 1 THEN 1 WHEN count(t) < count(*) THEN NULL ELSE 0 END FROM (\(source)))"
  }

  package static let secondRowError =
    "pg_raise('21000', 'more than one row returned by a subquery used as an expression')"

  private mutating func subquery(_ subquery: TypedSubquery) throws(SQLError) -> SQLText {
    let (outerWeight, wasInSource) = (exchange(&heaviest, with: 0), exchange(&isInSource, with: false))
    defer { (heaviest, isInSource) = (max(outerWeight, heaviest + subquery.wrapperWeight), wasInSource) }
    switch subquery.kind {
    case .exists: return try exists(subquery.query)
    case .scalar:
      if subquery.query.hasOneRowAtMost { return "(\(try query(subquery.query)))" }
      return "(SELECT CASE WHEN count(*) > 1 THEN \(trusted: Self.secondRowError) ELSE max(c1) END "
        + "FROM (SELECT c1 FROM (\(try query(subquery.query))) LIMIT 2))"
    case .array:
      let element = subquery.query.columns[0].type
      let aggregate: SQLText = element.isArray ? "pg_array_agg_array" : "pg_array_agg"
      return
        "(SELECT coalesce(\(aggregate)(\(trusted: element.argument), c1), '{}') FROM (\(try query(subquery.query))))"
    case .compare(let tests, let operators, let isAll):
      return try compare(tests, operators, isAll, subquery.query)
    }
  }

  private mutating func compare(
    _ tests: [TypedExpression], _ operators: [FunctionSignature], _ isAll: Bool, _ query: Query
  ) throws(SQLError) -> SQLText {
    let isEquality = operators.allSatisfy { isNative($0) && $0.name == (isAll ? "<>" : "=") }
    if isEquality, tests.allSatisfy({ $0.type.sqliteKeyFunction == nil }) {
      var values: [SQLText] = []
      for test in tests { values.append(key(try expression(test), test.type)) }
      let (test, rows): (SQLText, SQLText) = (isAll ? "NOT IN" : "IN", try self.query(query))
      if values.count == 1 { return "(\(values[0]) \(test) (\(rows)))" }
      // SQLite searches no index by a union's rows. And without LIMIT it may use an index of the subquery's table that has the
      // columns in another order, where it takes NULL for equal to NULL (3.40.1 and 3.46.1).
      heaviest += Self.queryWeight
      return
        "((\(values.joined(separator: ", "))) \(test) (SELECT \(outputList(query.columns)) FROM (\(rows)) LIMIT -1))"
    }
    // SQLite would compute a subquery around the comparison once for all rows.
    if tests.count == 1, tests[0].isVolatile, let type = query.columns[0].type.base.arrayType,
      comparesByFunction(operators[0], tests[0])
    {
      return try quantified(operators[0], isAll, tests[0], .subquery(TypedSubquery(kind: .array(type), query: query)))
    }
    try checkQuantified(tests)
    var pairs: [SQLText] = []
    for (index, (test, signature)) in zip(tests, operators).enumerated() {
      let arguments = [padded(try expression(test), test.type, for: signature), "s.c\(index + 1)"]
      pairs.append(
        signature.implementation.sql(arguments: arguments, types: [test.type, query.columns[index].type]))
    }
    let joined: SQLText = "(\(pairs.joined(separator: isAll ? " OR " : " AND ")))"
    return threeValued("SELECT \(joined) AS t FROM (\(try self.query(query))) AS s", isAll: isAll)
  }

  // MARK: - Aggregates

  private mutating func aggregate(_ call: TypedExpression.AggregateCall) throws(SQLError) -> SQLText {
    try aggregate(call, call.signature.implementation)
  }

  /// The aggregate with one of its implementations: the complete one, or the shard's part.
  mutating func aggregate(
    _ call: TypedExpression.AggregateCall, _ implementation: FunctionImplementation
  ) throws(SQLError) -> SQLText {
    if call.dependsOnOrder, call.orderBy != aggregateOrder {
      throw SQLError(
        .featureNotSupported, "aggregates with different ORDER BY in one query are not supported",
        hint: "Aggregate over a subquery with that ORDER BY.")
    }
    var arguments =
      if let fused = try formulaArguments(of: call, implementation) { fused } else {
        try arguments(call.arguments, of: call.signature)
      }
    var text: SQLText
    if call.isDistinct, let first = call.arguments.first {
      guard first.type.groupingFunction == nil || call.signature.name == "count" else {
        throw SQLError(.featureNotSupported, "DISTINCT over type \(first.type.displayName) is not supported")
      }
      if let sorted = try distinctAggregate(call, arguments) {
        text = sorted
      } else {
        arguments[0] = "DISTINCT " + groupingKey(arguments[0], first.type)
        text = implementation.sql(arguments: arguments, types: types(of: call.arguments, for: call.signature))
      }
    } else {
      text = implementation.sql(arguments: arguments, types: types(of: call.arguments, for: call.signature))
    }
    // An aggregate belongs to the innermost query whose columns it names, and SQLite does not see those of its order.
    let ordering = Set(call.orderBy.flatMap(\.expression.relations)).subtracting(call.arguments.flatMap(\.relations))
    let named = isRepeated ? rangeTable.columns(in: call.orderBy.map(\.expression), of: ordering) : []
    let tests = try list([call.filter].compactMap(\.self)) + list(named).map { "typeof(\($0)) <> ''" }
    if !tests.isEmpty { text += " FILTER (WHERE \(tests.joined(separator: " AND ")))" }
    return text
  }

  // MARK: - ORDER BY

  package mutating func sortList(_ keys: [SortKey]) throws(SQLError) -> SQLText {
    var items: [SQLText] = []
    for key in keys { items.append(sortItem(key, try expression(key.expression))) }
    return items.joined(separator: ", ")
  }

  /// One key of ORDER BY whose value is already written. Nulls sort first in SQLite and last in PostgreSQL.
  package func sortItem(_ sortKey: SortKey, _ text: SQLText) -> SQLText {
    var item = sortKey.type.groupingFunction == nil ? self.sortKey(text, sortKey.type) : groupingKey(text, sortKey.type)
    if sortKey.isDescending { item += " DESC" }
    let isNotNull: Bool
    if case .column(let relation, let index, _) = sortKey.expression {
      // On a shard this is a number, which ORDER BY would take for a position.
      if slot(of: relation) != nil, rangeTable[relation].columns[index].name == RangeTable.tabletColumn {
        return "NULL"
      }
      isNotNull = !nullable.contains(relation) && hasNoNulls(column: index, of: relation)
    } else {
      isNotNull = false
    }
    if !isNotNull, sortKey.nullsFirst == sortKey.isDescending {
      item += sortKey.nullsFirst ? " NULLS FIRST" : " NULLS LAST"
    }
    return item
  }

  /// Whether it is a NOT NULL column of a table, or a view or subquery passes one on.
  private func hasNoNulls(column: Int, of relation: Int) -> Bool {
    switch rangeTable[relation].source {
    case .table: return rangeTable[relation].columns[column].isNotNull
    case .subquery(let query):
      guard let select = query.mergeableSelect, column < select.targets.count,
        case .column(let inner, let place, _) = select.targets[column],
        select.from.contains(where: { $0.relations.contains(inner) && !$0.nullableRelations.contains(inner) })
      else { return false }
      return hasNoNulls(column: place, of: inner)
    default: return false
    }
  }

  /// The order in which the current query passes rows to its aggregates.
  var aggregateOrder: [SortKey] = []
  /// The number of ordered subqueries written for aggregates.
  var orderedSources = 0
  /// Relations on the nullable side of an outer join: their NOT NULL columns may be null.
  var nullable: Set<Int> = []
}

extension TypedSubquery {
  /// The open symbols of the queries that are written around it.
  fileprivate var wrapperWeight: Int {
    switch kind {
    case .exists: 0
    case .scalar: query.hasOneRowAtMost ? 0 : 2 * SQLWriter.queryWeight
    case .array: SQLWriter.queryWeight
    case .compare(_, let operators, let isAll):
      operators.allSatisfy { $0.isNativeComparison && $0.name == (isAll ? "<>" : "=") } ? 0 : 2 * SQLWriter.queryWeight
    }
  }
}

extension BooleanTest {
  /// The test in SQLite's SQL, where booleans are 0 and 1.
  var sqlite: SQLText {
    switch self {
    case .isTrue: "IS 1"
    case .isNotTrue: "IS NOT 1"
    case .isFalse: "IS 0"
    case .isNotFalse: "IS NOT 0"
    case .isUnknown: "IS NULL"
    case .isNotUnknown: "IS NOT NULL"
    }
  }
}

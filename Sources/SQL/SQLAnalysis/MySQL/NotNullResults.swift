import MySQLValues
import SQLTree
import SQLTypes

/// Finds the results of a SELECT that MariaDB declares NOT NULL. It decides by the operators and functions as they are written.
struct NotNullResults: AnalyzerPart {
  private static let neverNull = names(
    """
    count bit_and bit_or bit_xor row_number rank dense_rank isnull field interval coercibility connection_id now sysdate curdate curtime \
    current_timestamp current_date current_time localtime localtimestamp utc_date utc_time utc_timestamp pi uuid_short version
    """)
  /// These are NOT NULL if all their arguments are.
  private static let followingArguments = names(
    """
    + - * = <> != < <= > >= _& _| _^ _~ _<< _>> _xor _binary _assign like regexp if default ntile abs ceil ceiling floor round \
    truncate sign degrees radians bit_count rand last_insert_id sleep length char_length character_length octet_length bit_length \
    ascii ord crc32 is_ipv4 is_ipv6 locate instr strcmp find_in_set period_add period_diff
    """)
  /// The same outside strict mode only.
  private static let textFunctions = names(
    """
    uuid json_array json_object json_quote char hex concat concat_ws upper ucase lower lcase trim ltrim rtrim reverse md5 sha sha1 \
    quote soundex to_base64 charset collation left right substr substring mid replace substring_index insert format make_set
    """)

  private static func names(_ list: String) -> Set<ExactText> {
    Set(texts: list.split(separator: " ").map(String.init))
  }

  let analyzer: Analyzer
  private let select: Select
  private let scope: Scope

  /// nil unless the statement needs the answer.
  init?(_ select: Select, _ scope: Scope, _ analyzer: Analyzer) {
    guard analyzer.rangeTable.notNullMode != nil, analyzer.mysql != nil else { return nil }
    (self.select, self.scope, self.analyzer) = (select, scope, analyzer)
  }

  /// Sets `Query.Column.isNotNull`.
  func mark(_ columns: inout [Query.Column], _ core: SelectCore, isRollup: Bool) {
    let hasStar = core.targets.contains { if case .column(_, true, _) = $0.expression { true } else { false } }
    for (index, value) in select.targets.enumerated() {
      if isRollup, value.contains({ select.groupBy.contains($0) }) { continue }
      let name = columns[index].name
      let written =
        !hasStar
        ? core.targets.dropFirst(index).first
        : columns.count { $0.name == name } > 1
          ? nil : core.targets.first { $0.alias ?? OutputName.name(of: $0.expression) == name }
      columns[index].isNotNull = written.map { isNotNull($0.expression) } ?? isNotNull(column: value)
    }
  }

  private var isStrict: Bool { analyzer.rangeTable.notNullMode?.contains(.strict) != false }

  private func isNotNull(column: TypedExpression) -> Bool {
    guard case .column(let relation, let index, _) = column.unwrapped, !select.isGrouped || !select.groupBy.isEmpty,
      select.from.flatMap(\.relations).contains(relation), !select.from.flatMap(\.nullableRelations).contains(relation)
    else { return false }
    return analyzer.query(ofRelation: relation).map { $0.columns.dropFirst(index).first?.isNotNull == true }
      ?? analyzer.rangeTable[relation].columns[index].isNotNull
  }

  private func column(_ expression: Expression) -> TypedExpression? {
    guard case .column(let name, false, let location) = expression else { return nil }
    return try? expressions.column(name, scope, at: location).expression
  }

  private func isNotNull(_ expression: Expression) -> Bool {
    func all(_ items: [Expression?]) -> Bool { items.compactMap(\.self).allSatisfy(isNotNull) }
    switch expression {
    case .constant(let constant, _): return constant != .null
    case .column: return column(expression).map(isNotNull(column:)) == true
    case .isNull, .booleanTest, .distinct: return true
    case .not(let value, _), .collate(let value, _, _): return isNotNull(value)
    case .and(let items, _), .or(let items, _), .row(let items, _): return all(items)
    case .binary(let name, let left, let right, _):
      return Self.followingArguments.contains(name[0]) && all([left, right])
    case .inList(let value, let items, _, _): return all([value] + items)
    case .between(let value, let low, let high, _, _, _): return all([value, low, high])
    case .caseWhen(let operand, let branches, let otherwise?, _):
      return all([operand, otherwise]) && branches.allSatisfy { all([$0.condition, $0.result]) }
    case .subquery(let subquery): return isNotNull(subquery)
    case .function(let call): return call.name.count == 1 && isNotNull(call.name[0], call.arguments)
    default: return false
    }
  }

  /// MariaDB replaces a subquery without tables and conditions by its value.
  private func isNotNull(_ subquery: Subquery) -> Bool {
    if subquery.kind == .exists { return true }
    guard case .select(let core) = subquery.query.body, core.from.isEmpty, core.condition == nil, core.having == nil,
      core.groupBy.isEmpty, subquery.query.offset == nil, core.targets.allSatisfy({ isNotNull($0.expression) })
    else { return false }
    switch (subquery.kind, subquery.query.limit) {
    case (.any(let test, _), _), (.all(let test, _), _): return isNotNull(test)
    case (_, .constant(.integer(let limit), _)?): return limit > 0
    default: return subquery.query.limit == nil
    }
  }

  private func isNotNull(_ name: String, _ arguments: [Expression]) -> Bool {
    switch name {
    case "coalesce", "ifnull", "nvl": return arguments.contains(where: isNotNull)
    case "date", "time", "timestamp":
      guard arguments.count == 1, case .constant(.string(let text), _) = arguments[0] else { return false }
      return MySQLValue.text(text).isLiteral(after: name)
    case "greatest", "least":
      // Beside a date, another value may be no valid date.
      guard Set(arguments.map { (try? expressions.analyze($0, scope))?.kind.isTemporal == true }).count == 1 else {
        return false
      }
    case "_cast":
      guard case .constant(.string(let text), _)? = arguments.last, let type = MySQLType(encoded: text),
        type.range != nil || type.name == .decimal || !isStrict && (type.isText || type.stored == .bytea)
      else { return false }
    default:
      if Self.neverNull.contains(name) { return true }
      guard Self.followingArguments.contains(name) || !isStrict && Self.textFunctions.contains(name) else {
        return false
      }
    }
    return arguments.allSatisfy(isNotNull)
  }
}

extension Query {
  /// Whether MariaDB passes a NOT NULL result through a temporary table, whose column has zero or the empty text as its default.
  ///
  /// - Parameter isInner: whether another query reads this one.
  func hasImplicitDefault(_ index: Int, isInner: Bool, _ analyzer: Analyzer) -> Bool {
    guard columns.indices.contains(index) else { return false }
    if isInner { return mergedSelect == nil && columns[index].isNotNull }
    guard case .select(let select) = body else { return columns[index].isNotNull && !(isUnionAll && orderBy.isEmpty) }
    guard case .column(let relation, let place, _) = select.targets[index] else { return false }
    return analyzer.query(ofRelation: relation)?.hasImplicitDefault(place, isInner: true, analyzer) == true
  }

  private var isUnionAll: Bool {
    guard case .setOperation(let operation, let isAll, let left, _) = body else { return true }
    return operation == .union && isAll && left.isUnionAll
  }
}

extension MySQLType {
  /// Zero or the empty text, as the content of a literal of PostgreSQL's dialect.
  package var implicitDefaultText: String? {
    TypeOutput.text(ColumnFit(self, column: "", isStrict: false).implicitDefault, as: stored, context: .standard)
  }
}

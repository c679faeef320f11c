import Metadata
import SQLTree
import SQLTypes

/// Recognizes a write that takes a unique key of its table from a locking query in WITH, and so finds only rows that are locked.
struct LockedKeys {
  /// An output column, and the column of the locked rows whose values it has.
  private typealias Column = (name: String?, origin: String?)

  private struct Relation {
    var name: String?
    /// Empty if they are unknown.
    var columns: [Column] = []
    /// The literals and parameters that columns of all its locked rows equal.
    var constants: [String: Expression] = [:]

    var hasLockedRows: Bool { columns.contains { $0.origin != nil } }
  }

  private let table: TableDefinition
  private let name: RelationName
  private var commonTables: [Relation] = []

  /// Whether this holds for each UPDATE, DELETE and MERGE of a statement that searches only this table.
  static func restrictWrites(of statement: Statement, to table: TableDefinition, in image: Image) -> Bool {
    guard let with = statement.with, !with.isRecursive, image.inheritance.descendants(of: table.id).isEmpty else {
      return false
    }
    let keys = image.indexes(of: table.id).filter { $0.isAlwaysUnique && $0.options.condition == nil }
      .map { $0.parts.map { table.name(of: $0) } }
    var main = statement
    main.with = nil
    return (with.tables.map(\.statement) + [main]).enumerated().allSatisfy { place, write in
      let search: (alias: String?, from: [FromItem], condition: Expression?)
      switch write {
      case .update(let update): search = (update.alias, update.from, update.condition)
      case .delete(let delete): search = (delete.alias, delete.using, delete.condition)
      case .merge(let merge): search = (merge.alias, [merge.source], merge.condition)
      default: return true
      }
      guard let name = write.writtenRelation, name.name == table.name, write.with == nil,
        let condition = search.condition
      else { return false }
      var finder = LockedKeys(table: table, name: name)
      for common in with.tables.prefix(place) { finder.add(common) }
      let fixed = finder.fixedColumns(
        by: condition, finder.target(as: search.alias), search.from.map { finder.relation($0) })
      return fixed.contains("ctid") || keys.contains { $0.allSatisfy(fixed.contains) }
    }
  }

  private mutating func add(_ common: CommonTable) {
    guard case .select(let query) = common.statement, common.columnNames.isEmpty else {
      return commonTables.append(Relation(name: common.name))
    }
    commonTables.append(result(of: query, as: common.name))
  }

  /// The target's columns that must equal the same column of one locked row.
  private func fixedColumns(by condition: Expression, _ target: Relation, _ from: [Relation]) -> [String] {
    let given = constants(of: target, in: condition)
    func shared(with source: Relation) -> [String] { given.filter { source.constants[$0.key] == $0.value }.map(\.key) }
    func matches(_ test: Expression, _ query: SelectStatement) -> [String] {
      let tested = if case .row(let fields, _) = test { fields } else { [test] }
      let source = result(of: query, as: nil)
      let equal = zip(tested, source.columns).compactMap { origin(of: $0, in: target) == $1.origin ? $1.origin : nil }
      return equal.isEmpty ? [] : equal + shared(with: source)
    }
    var (joined, selected) = ([String](), [String]())
    let source = from.first(where: \.hasLockedRows)
    for conjunct in conjuncts(of: condition) {
      var found: [String] = []
      switch conjunct {
      case .subquery(let subquery):
        if case .any(let test, ["="]) = subquery.kind { found = matches(test, subquery.query) }
      case .binary(["="], let test?, .subquery(let subquery), _) where subquery.kind == .scalar,
        .quantified(["="], false, let test, .subquery(let subquery), _) where subquery.kind == .array:
        found = matches(test, subquery.query)
      case .binary(["="], let left?, let right, _):
        for (own, other) in [(left, right), (right, left)] {
          if let source, let column = origin(of: own, in: target), column == origin(of: other, in: source) {
            joined.append(column)
          }
        }
      default: break
      }
      if found.count > selected.count { selected = found }
    }
    if let source, !joined.isEmpty { joined += shared(with: source) }
    return joined.count > selected.count ? joined : selected
  }

  private func conjuncts(of condition: Expression) -> [Expression] {
    if case .and(let parts, _) = condition { parts.flatMap(conjuncts) } else { [condition] }
  }

  private func constants(of relation: Relation, in condition: Expression?) -> [String: Expression] {
    var found = relation.constants
    for case .binary(["="], let left?, let right, _) in condition.map(conjuncts) ?? [] {
      guard let column = origin(of: left, in: relation) else { continue }
      if case .constant(let value, _) = right { found[column] = .constant(value, location: -1) }
      if case .parameter(let number, _) = right { found[column] = .parameter(number, location: -1) }
    }
    return found
  }

  private func target(as alias: String?) -> Relation {
    Relation(name: alias ?? name.name, columns: (table.columns.map(\.name) + ["ctid"]).map { ($0, $0) })
  }

  /// A join stands for its first side that has locked rows.
  private func relation(_ item: FromItem, locking: [LockingClause] = []) -> Relation {
    switch item {
    case .table(let given, let alias) where alias?.columnNames.isEmpty != false:
      let visibleName = alias?.name ?? given.name
      if given.schema == nil, var common = commonTables.last(where: { $0.name == given.name }) {
        common.name = visibleName
        return common
      }
      let isLocked = locking.contains { $0.relations.isEmpty || $0.relations.contains { $0.name == visibleName } }
      return isLocked && given.name == name.name && given.schema == name.schema ? target(as: visibleName) : Relation()
    case .subquery(let query, false, let alias, _) where alias?.columnNames.isEmpty != false:
      return result(of: query, as: alias?.name)
    case .join(let join) where join.alias == nil && (join.kind == .inner || join.kind == .left):
      let left = relation(join.left, locking: locking)
      return left.hasLockedRows || join.kind == .left ? left : relation(join.right, locking: locking)
    default: return Relation()
    }
  }

  private func result(of query: SelectStatement, as alias: String?) -> Relation {
    guard query.with == nil, case .select(let core) = query.body,
      let source = core.from.map({ relation($0, locking: query.locking) }).first(where: \.hasLockedRows)
    else { return Relation(name: alias) }
    let isJoin = if case .join = core.from[0] { true } else { core.from.count > 1 }
    var output = Relation(name: alias, constants: constants(of: source, in: core.condition))
    for target in core.targets {
      switch target.expression {
      case .column(let path, true, _):
        // The positions of later columns are not known after the `*` of another relation.
        guard path.isEmpty ? !isJoin : path.allSatisfy({ $0 == source.name }) else { return output }
        output.columns += source.columns
      case .column(let path, false, _):
        output.columns.append((target.alias ?? path.last, origin(of: target.expression, in: source)))
      default: output.columns.append((target.alias, nil))
      }
    }
    return output
  }

  private func origin(of expression: Expression, in relation: Relation) -> String? {
    guard case .column(let path, false, _) = expression, path.count == 1 || path.dropLast().last == relation.name
    else { return nil }
    return relation.columns.first { $0.name == path.last }?.origin
  }
}

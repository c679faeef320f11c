import EventLoop
import Metadata
import SQLTree

/// The keys of the rows that parts of WITH have updated. As in PostgreSQL, a later UPDATE or DELETE of the same statement
/// leaves these rows alone. So it does not matter that it runs after the change.
@LoopActor
struct UpdatedRows {
  struct Key {
    var tableID: ObjectID
    var columns: [String]
  }

  private let session: ComputeSession
  private var known: [(key: Key, values: SelectStatement)] = []

  init(_ session: ComputeSession) { self.session = session }

  private func key(of statement: Statement) -> Key? {
    guard let name = statement.target?.table, let table = try? session.catalog.table(name),
      let key = session.image.rowKey(of: table.id), session.image.inheritance.descendants(of: table.id).isEmpty
    else { return nil }
    return Key(tableID: table.id, columns: key.parts.map { table.columns[$0.column - 1].name })
  }

  private func columns(_ key: Key, of statement: Statement) -> [Expression] {
    let name = statement.target.map { $0.alias ?? $0.table.name } ?? ""
    return key.columns.map { .column([name, $0], isStar: false, location: -1) }
  }

  /// Makes an UPDATE also return its rows' key, if a later statement writes the same table.
  func addKey(to statement: inout Statement, before later: [Statement]) -> Key? {
    guard case .update(var update) = statement, later.contains(where: { $0.target?.table.name == update.table.name }),
      let key = key(of: statement)
    else { return nil }
    update.returning += columns(key, of: statement).map { SelectTarget(expression: $0) }
    statement = .update(update)
    return key
  }

  /// Takes the key from the rows that such an UPDATE has returned, and gives back the other columns.
  mutating func take(_ key: Key, from rows: SelectStatement, width: Int) -> SelectStatement {
    let names = (0..<width).map { "c\($0)" }
    func select(_ chosen: ArraySlice<String>) -> SelectStatement {
      var core = SelectCore(
        targets: chosen.map { SelectTarget(expression: .column([$0], isStar: false, location: -1)) })
      core.from = [
        .subquery(rows, isLateral: false, alias: TableAlias(name: "updated", columnNames: names), location: -1)
      ]
      return SelectStatement(body: .select(core))
    }
    known.append((key, select(names.suffix(key.columns.count))))
    return select(names.dropLast(key.columns.count))
  }

  /// Makes an UPDATE or DELETE skip the known rows of its table. Returns of how many parts they are.
  func skip(in statement: inout Statement) -> Int {
    guard !known.isEmpty, let key = key(of: statement), case let own = columns(key, of: statement) else { return 0 }
    let kind = Subquery.Kind.any(test: own.count == 1 ? own[0] : .row(own, location: -1), operatorName: ["="])
    let tests = known.filter { $0.key.tableID == key.tableID }.map {
      Expression.not(.subquery(Subquery(kind: kind, query: $0.values)), location: -1)
    }
    func narrowed(_ condition: Expression?) -> Expression? {
      tests.reduce(condition) { all, test in all.map { .and([$0, test], location: -1) } ?? test }
    }
    switch statement {
    case .update(var update):
      update.condition = narrowed(update.condition)
      statement = .update(update)
    case .delete(var delete):
      delete.condition = narrowed(delete.condition)
      statement = .delete(delete)
    default: break
    }
    return tests.count
  }
}

extension Statement {
  /// The table of an UPDATE or DELETE.
  fileprivate var target: (table: RelationName, alias: String?)? {
    switch self {
    case .update(let update): (update.table, update.alias)
    case .delete(let delete): (delete.table, delete.alias)
    default: nil
    }
  }
}

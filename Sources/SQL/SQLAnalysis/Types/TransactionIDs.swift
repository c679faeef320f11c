import Metadata
import SQLTree
import SQLTypes

/// `xmin` is a hash. This finds the uses that need PostgreSQL's transaction IDs: see `PlanDependencies.refusal`.
///
/// The type `xid` has no order and no arithmetic, so queries get these by way of its text.
struct TransactionIDs: AnalyzerPart {
  let analyzer: Analyzer

  private static let ordering: Set<String> = ["<", "<=", ">", ">=", "min", "max"]
  private static let current: Set<String> = ["txid_current", "txid_current_if_assigned", "pg_current_xact_id"]

  /// The type, or the one that stands for it below its feature level.
  func available(_ type: SQLType) -> SQLType {
    typing.hasNewestFunctions ? type : type.withoutXid8
  }

  /// The types from which to choose a common one. Beside an integer, `xid8` is the bigint that it used to be.
  func branchTypes(_ types: [SQLType]) -> [SQLType] {
    types.contains(.xid8) && (types.contains(.int4) || types.contains(.int2)) ? types.map(\.withoutXid8) : types
  }

  /// The types by which to choose a routine. If none takes a bigint, the value may come from an older column of `xid8`.
  func argumentTypes(_ types: [SQLType], for routines: [TypeResolver.Candidate]) -> [SQLType] {
    let newer = types.map { type in
      routines.lazy.flatMap(\.types).first { $0 != type && $0.withoutXid8 == type } ?? type
    }
    guard newer != types, case .none = typing.choose(routines, types), case .one = typing.choose(routines, newer)
    else { return types }
    return newer
  }

  /// Notes whether the operation orders `xmin`, or compares it with the current transaction.
  func note(_ value: TypedExpression) {
    guard analyzer.dependencies.readsXmin else { return }
    if needsID(value) { analyzer.dependencies.needsTransactionIDs = true }
    if case .aggregate(let call) = value, call.isDistinct || Self.ordering.contains(call.signature.name) {
      analyzer.dependencies.aggregatedXmins.formUnion(call.arguments.flatMap(relations))
    }
  }

  /// Notes whether the `xmin` of different rows decides an order, forms groups, or meets in an aggregate.
  func note(
    order: [SortKey], sets: [[TypedExpression]] = [[]], from: [FromNode] = [], where test: TypedExpression? = nil
  ) {
    guard analyzer.dependencies.readsXmin else { return }
    let links = from.flatMap(links) + links(in: test)
    for keys in sets + order.indices.map({ order[...$0].map(\.expression) })
    where !keys.flatMap(relations).allSatisfy({ isOneRow(of: $0, given: keys, links) }) {
      analyzer.dependencies.needsTransactionIDs = true
    }
    for id in analyzer.dependencies.aggregatedXmins
    where from.contains(where: { reads(id, $0) }) && sets.allSatisfy({ isOneRow(of: id, given: $0, links) }) {
      analyzer.dependencies.aggregatedXmins.remove(id)
    }
  }

  private func reads(_ id: Int, _ node: FromNode) -> Bool {
    node.relations.contains { relation in
      guard case .select(let select)? = analyzer.query(ofRelation: relation)?.body else { return relation == id }
      return select.from.contains { reads(id, $0) }
    }
  }

  /// An equality by which one value determines another.
  private typealias Link = (from: TypedExpression, to: TypedExpression)

  private func links(in test: TypedExpression?) -> [Link] {
    (test?.conjuncts ?? []).flatMap { test -> [Link] in
      guard case .call(let call) = test, call.signature.name == "=", call.arguments.count == 2, !test.isVolatile
      else { return [] }
      return [(call.arguments[0], call.arguments[1]), (call.arguments[1], call.arguments[0])]
    }
  }

  private func links(of node: FromNode) -> [Link] {
    switch node {
    case .relation(let id):
      guard case .select(let select)? = analyzer.query(ofRelation: id)?.body else { return [] }
      return select.from.flatMap(links) + links(in: select.condition)
    case .join(let kind, let left, let right, let test):
      // An outer join's condition does not restrict the side whose rows are all kept.
      let kept = (kind == .left || kind == .full ? [left] : []) + (kind == .right || kind == .full ? [right] : [])
      return links(of: left) + links(of: right)
        + links(in: test).filter { $0.to.relations.isDisjoint(with: kept.flatMap(\.relations)) }
    }
  }

  /// Whether the keys and the equalities determine a unique key of the relation, or all its columns.
  private func isOneRow(of id: Int, given keys: [TypedExpression], _ links: [Link]) -> Bool {
    guard case .table(let table) = analyzer.rangeTable[id].source else { return true }
    var known = Set(keys.flatMap(sources))
    for _ in links {
      for link in links where link.from.relations.isEmpty || known.isSuperset(of: sources(of: link.from)) {
        known.formUnion(sources(of: link.to))
      }
    }
    let columns = known.compactMap { if case .column(id, let column, _) = $0 { column } else { nil } }
    return table.columns.indices.allSatisfy(columns.contains)
      || planner.image.indexes(of: table.id).contains { index in
        index.isUnique && index.options.condition == nil
          && index.parts.allSatisfy { columns.contains($0.column - 1) && table.columns[$0.column - 1].isNotNull }
      }
  }

  private func needsID(_ value: TypedExpression) -> Bool {
    switch value {
    case .and(let tests), .or(let tests): tests.contains(where: needsID)
    case .extreme(_, let items, _): items.contains(where: isXmin)
    case .call(let call) where call.signature.kind == .infixOperator && call.arguments.contains(where: isXmin):
      Self.ordering.contains(call.signature.name) || call.signature.name != "||" && calls(Self.current, in: value)
    case .window(let call): Self.ordering.contains(call.signature.name) && call.arguments.contains(where: isXmin)
    default: false
    }
  }

  private func isXmin(_ value: TypedExpression) -> Bool { !relations(withXminIn: value).isEmpty }

  /// The relations whose `xmin` the value is, perhaps after casts, arithmetic and subqueries.
  private func relations(withXminIn value: TypedExpression) -> [Int] {
    sources(of: value).flatMap { source -> [Int] in
      switch source {
      case .call(let call) where call.signature.name == "xmin": Array(source.relations)
      case .call(let call) where call.arguments.count == 1 || call.type.category == .numeric:
        call.arguments.flatMap(relations)
      case .aggregate(let call) where Self.ordering.contains(call.signature.name): call.arguments.flatMap(relations)
      case .caseWhen, .coalesce, .collate: source.children.flatMap(relations)
      default: []
      }
    }
  }

  /// What a subquery computes for the value, or else the value itself.
  private func sources(of value: TypedExpression) -> [TypedExpression] {
    switch value.unwrapped {
    case .subquery(let subquery) where subquery.kind == .scalar:
      domains.values(at: 0, of: subquery.query).flatMap(sources)
    case .column(let relation, let index, _) where analyzer.rangeTable.entries.indices.contains(relation):
      analyzer.query(ofRelation: relation).map { domains.values(at: index, of: $0).flatMap(sources) } ?? [
        value.unwrapped
      ]
    default: [value.unwrapped]
    }
  }

  private func calls(_ names: Set<String>, in value: TypedExpression) -> Bool {
    value.contains { if case .call(let call) = $0 { names.contains(call.signature.name) } else { false } }
  }
}

extension SQLType {
  /// The type that its name meant before `FeatureLevel.revisedFunctions`.
  package var withoutXid8: SQLType { self == .xid8 ? .int8 : elementType == .xid8 ? .int8Array : self }
}

extension FunctionDefinition {
  /// With bigint for `xid8` if it takes the place of a routine from before that type.
  package func keepingOlderTypes(in image: Image) -> FunctionDefinition {
    var older = self
    older.result = result?.withoutXid8
    for place in arguments.indices { older.arguments[place].type = arguments[place].type.withoutXid8 }
    guard older != self, let known = image.functionNames[older.key].flatMap({ image.functions[$0] }),
      known.level < StoredGeneration.transactionIDs
    else { return self }
    older.level = min(level, StoredGeneration.transactionIDs - 1)
    return older
  }
}

extension SQLState {
  /// An UPDATE that reads `xmin` would leave a row as it is: see `ModifyPlan.fallback`. Clients never see it.
  package static let unchangedRow = SQLState(rawValue: "23K09")
}

extension AnalyzerPart {
  var transactionIDs: TransactionIDs { TransactionIDs(analyzer: analyzer) }
}

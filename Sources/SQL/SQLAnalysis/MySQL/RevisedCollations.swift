import Metadata
import SQLTypes

/// Joins an older column with one that has the revision of its collation: see `TextCollation.former`.
struct RevisedCollations: AnalyzerPart {
  let analyzer: Analyzer

  /// Tests equality in both collations, so that either index applies. The older one is the stricter. nil for other operands.
  func equality(_ left: TypedExpression, _ right: TypedExpression) throws(SQLError) -> TypedExpression? {
    guard case .column = left, case .column = right, let one = left.type.folding, let other = right.type.folding,
      one != other, one.former == other.former
    else { return nil }
    if followForeignKey([left, right]) {
      let (older, newer) = one == .general ? (right, left) : (left, right)
      return try .and([
        typing.operatorCall(["pg_catalog", "="], newer, .collate(older, .general), at: -1),
        typing.call("may equal", [older, newer], .bool, .inline(Self.formerRange)),
      ])
    }
    return try .and([
      typing.operatorCall(["pg_catalog", "="], left, .collate(right, one), at: -1),
      typing.operatorCall(["pg_catalog", "="], right, .collate(left, other), at: -1),
    ])
  }

  /// Whether older and newer columns are compared in the newer collation, so that a join finds all that a foreign key accepts.
  func followForeignKey(_ values: [TypedExpression]) -> Bool {
    values.contains { $0.type.folding == .general && !$0.relations.isEmpty && !$0.hasExplicitCollation }
      && values.contains { refersToRevision($0) } && Set(values.flatMap(\.relations)).count > 1
  }

  private func refersToRevision(_ value: TypedExpression, through outer: [Int] = []) -> Bool {
    guard value.type.folding == .folded, case .column(let relation, let index, _) = value.unwrapped else {
      return false
    }
    guard case .table(let table) = analyzer.rangeTable[relation].source else {
      guard !outer.contains(relation), let query = analyzer.query(ofRelation: relation), index < query.columns.count
      else { return false }
      return query.values(ofColumn: index).contains { refersToRevision($0, through: outer + [relation]) }
    }
    return planner.image.foreignKeys(of: table.id).contains { _, key in
      zip(key.columns, key.referencedColumns).contains {
        $0 == index + 1 && planner.image.tables[key.referencedTableID]?.columns[$1 - 1].type.folding == .general
      }
    }
  }

  /// The part of the older index with all texts that equal `$2`: that text alone, unless it has an emoji. Blobs follow all texts.
  private static let formerRange = {
    // GLOB ends at a zero byte.
    let differs = "$2 GLOB '*[\u{FFFD}-\u{10FFFF}]*' OR instr($2, char(0))"
    let key = "$1 COLLATE \(SQLType.foldedCollation)"
    return "(likelihood(\(key) >= CASE WHEN \(differs) THEN '' ELSE $2 END, 0.001)"
      + " AND likelihood(\(key) <= CASE WHEN \(differs) THEN x'' ELSE $2 END, 0.001))"
  }()
}

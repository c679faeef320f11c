import EventLoop
import Execution
import KeyConstraints
import Metadata
import Planning
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import TabletSQL

/// CREATE INDEX on a table that has rows.
extension DefinitionCommands {
  /// Looks for rows that a new index cannot hold: a tablet with such a row would stop taking writes. Misses rows that are
  /// written between this check and the creation of the index.
  ///
  /// - Throws: the error of an expression; 23505 if two rows agree in the whole key of a unique index; 23P01 if they
  ///   violate an exclusion constraint.
  func checkRows(for draft: IndexDraft, in table: TableDefinition, _ scope: StatementScope) async throws(SQLError) {
    guard draft.mayFailOnRows, !session.catalogWriter.isNew(table.id) else { return }
    let (parts, rows) = (draft.parts, (table.partitioning == nil ? "ONLY " : "") + session.image.sqlName(of: table))
    let trial = IndexTrial(table: table, parts: parts, options: draft.options, image: session.image)
    if draft.hasExpressions {
      _ = try await session.internalStatements.rows(of: InternalStatement(trial.evaluation(in: rows)), scope)
    }
    guard draft.isUnique || draft.options.isExclusion else { return }
    // An index without the partition key will be refused anyway.
    if let partitioning = table.partitioning, !Set(partitioning.columns).isSubset(of: parts.map(\.column)) { return }
    let found = try await session.internalStatements.rows(of: InternalStatement(trial.duplicate(in: rows)), scope)
    guard found.rowCount > 0 else { return }
    let index = draft.name ?? ([table.name] + table.indexColumnNames(parts) + ["idx"]).joined(separator: "_")
    throw trial.error(Array(found[0]), index: index, session.conversionContext)
  }
}

extension IndexDraft {
  fileprivate var hasExpressions: Bool { options.condition != nil || parts.contains { $0.expression != nil } }
  var mayFailOnRows: Bool { isUnique || hasExpressions }
  /// Whether it may refuse rows for another reason than an error in an `IndexValue`.
  var needsTrialBeforeFill: Bool {
    isUnique || (parts.map(\.expression) + [options.condition]).contains { $0?.isComputed == false }
  }
}

/// The queries that try an index on rows, which they read from `rows`: what stands in FROM.
struct IndexTrial {
  var table: TableDefinition
  var parts: [IndexDefinition.Part]
  var options: IndexOptions
  var image: Image

  private var condition: String? { options.condition.map(text) }

  private func text(_ stored: IndexExpression) -> String { StoredExpression.enclosed(stored.expression) }

  /// Computes its expressions for all rows, which may fail.
  func evaluation(in rows: String) -> String {
    let counts = ["*"] + parts.compactMap { $0.expression.map { "(\(text($0)))" } }
    return "SELECT \(counts.map { "count(\($0))" }.joined(separator: ", ")) FROM \(rows) WHERE (\(condition ?? "true"))"
  }

  /// Gives the first key that two rows have, or no row. For an exclusion constraint, it gives the keys of both.
  func duplicate(in rows: String) -> String {
    let names = parts.map { part in
      part.expression.map { "(\(text($0)))" } ?? TabletSchema.quoted(table.columns[part.column - 1].name)
    }
    let list = names.joined(separator: ", ")
    let hasKey = options.nullsAreEqual ? "true" : names.map(NullTest.isNotNull).joined(separator: " AND ")
    // A key's expression may fail for rows outside a partial index, and AND has no order of evaluation.
    let test = condition.map { "(\($0)) AND CASE WHEN (\($0)) THEN \(hasKey) END" } ?? hasKey
    if options.isExclusion {
      let rows = "\(rows) WHERE \(test)"
      return overlap(names, in: rows) ?? conflict(names, in: rows)
    }
    return "SELECT \(list) FROM \(rows) WHERE \(test) GROUP BY \(list) HAVING count(*) > 1 LIMIT 1"
  }

  /// For equal keys and one range: if any two ranges overlap, two neighbours in their order do. nil for other constraints.
  private func overlap(_ operands: [String], in rows: String) -> String? {
    let others = operands.indices.filter { options.exclusion[$0] != "=" }
    guard others.count == 1, case let place = others[0], options.exclusion[place] == "&&",
      (SQLType.plainRanges + [.numrange]).contains(table.type(of: parts[place]).withoutDomain)
    else { return nil }
    let (keys, range) = (operands.indices.map { "k\($0)" }, "k\(place)")
    let list = zip(operands, keys).map { "\($0) AS \($1)" }.joined(separator: ", ")
    let groups = keys.count == 1 ? "" : "PARTITION BY " + keys.filter { $0 != range }.joined(separator: ", ")
    let both = (keys.map { $0 == range ? "former" : $0 } + keys).joined(separator: ", ")
    return "WITH a AS MATERIALIZED (SELECT \(list) FROM \(rows)) SELECT \(both) FROM "
      + "(SELECT *, pg_catalog.lag(\(range)) OVER (\(groups) ORDER BY \(range)) AS former FROM a "
      + "WHERE NOT pg_catalog.isempty(\(range))) b WHERE former && \(range) LIMIT 1"
  }

  private func conflict(_ operands: [String], in rows: String) -> String {
    let list = operands.enumerated().map { "\($1) AS k\($0)" } + ["pg_catalog.row_number() OVER () AS place"]
    let tests = options.exclusion.enumerated().map { "a.k\($0) \($1) b.k\($0)" } + ["a.place <> b.place"]
    let keys = ["a", "b"].flatMap { side in operands.indices.map { "\(side).k\($0)" } }
    return "WITH a AS MATERIALIZED (SELECT \(list.joined(separator: ", ")) FROM \(rows)) "
      + "SELECT \(keys.joined(separator: ", ")) FROM a, a AS b WHERE \(tests.joined(separator: " AND ")) LIMIT 1"
  }

  func error(_ key: [StoredValue], index: String, _ context: ConversionContext) -> SQLError {
    let detail = ViolationDetail(table: table, image: image, context: context)
    let error = SQLError(
      options.isExclusion ? .exclusionViolation : .uniqueViolation,
      "could not create \(options.isExclusion ? "exclusion constraint" : "unique index") \"\(index)\"",
      detail: options.isExclusion ? detail.conflict(parts, key, with: "key") : nil,
      schema: image.schemas[table.schemaID]?.name, table: table.name, constraint: index)
    return options.isExclusion ? error : detail.explain(error, duplicate: key, of: parts, "is duplicated")
  }
}

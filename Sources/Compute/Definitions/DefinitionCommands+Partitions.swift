import EventLoop
import Execution
import Metadata
import MetadataDecisions
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// The keys and bounds of partitions.
extension DefinitionCommands {
  func partitioning(
    _ clause: PartitionClause, _ draft: TableDraft, parent: TableDefinition?, text: String
  ) throws(SQLError) -> PartitioningDraft {
    let place = text.characterPosition(of: clause.location)
    let table = TableDefinition(
      id: ObjectID(rawValue: 0), schemaID: draft.schemaID, name: draft.name, ownerID: draft.ownerID,
      columns: parent?.columns ?? draft.columns.map(\.definition))
    var columns = clause.keys.compactMap { if case .column(let name) = $0 { name } else { nil } }
    var expressions: [IndexExpression] = []
    if columns.count < clause.keys.count {
      expressions = try clause.keys.map { (key) throws(SQLError) in
        let written: Expression =
          switch key {
          case .column(let name): .column([name], isStar: false, location: clause.location)
          case .expression(let expression): expression
          }
        return try session.state.planner().indexExpression(written, .key, of: table, text: text)
      }
      columns = table.columns.map(\.name).filter { name in
        expressions.contains { StoredExpression($0.expression).reads(name) }
      }
      guard !columns.isEmpty else {
        throw SQLError(.invalidObjectDefinition, "cannot use constant expression as partition key", position: place)
      }
    }
    let named = table.columns.filter { columns.contains($0.name) }
    if let column = named.first(where: \.isGenerated) {
      throw SQLError(
        .invalidObjectDefinition, "cannot use generated column in partition key",
        detail: "Column \"\(column.name)\" is a generated column.", position: place)
    }
    for (name, type) in expressions.isEmpty
      ? named.map({ ($0.name, $0.type) }) : expressions.map({ ($0.expression, $0.type) })
    {
      guard
        clause.strategy != .range || type.folding?.isFoldedWithCase == true
          || type.isFolded && session.image.featureLevel >= FeatureLevel.mysqlTables
          || type.withoutDomain.collation?.isByCodePoint != false
      else {
        throw SQLError(
          .featureNotSupported, "range partitions in the order of a language are not supported",
          hint: "Give column \"\(name)\" the collation \"C\", or utf8mb4_bin in MySQL's dialect.", position: place)
      }
      if clause.strategy == .range, type.textCollations(default: .standard).contains(.standard) || type.holdsDocuments,
        let locale = session.image.properties(
          of: session.image.database(named: session.state.planner().session.database)?.id
        ).collate
      {
        session.report(
          .warning(
            .warning, "the bounds of partition key \"\(name)\" are ordered by code point, not as in \(locale)",
            detail: "Declare the column with COLLATE \"C\" to get the same partitions as in PostgreSQL."))
      }
      guard !type.isArray, expressions.isEmpty || type.isStorable && type.sqliteKeyFunction == nil else {
        throw SQLError(
          .featureNotSupported, "partition keys of type \(type.displayName) are not supported", position: place)
      }
    }
    let strategy: PartitionStrategy
    switch clause.strategy {
    case .hash: strategy = .hash
    case .range: strategy = .range
    case .list: strategy = .list
    }
    return PartitioningDraft(strategy: strategy, columns: columns, expressions: expressions)
  }

  func partitionBound(
    _ declaration: PartitionBoundDeclaration, of parent: TableDefinition, text: String
  ) async throws(SQLError) -> PartitionBound {
    guard let partitioning = parent.partitioning else {
      throw SQLError(.invalidObjectDefinition, "\"\(parent.name)\" is not partitioned")
    }
    let types = parent.partitionKey.map { $0.isColumn ? $0.type : session.image.described($0.type) }
    switch (declaration, partitioning.strategy) {
    case (.standard, _): return .standard
    case (.hash(let modulus, let remainder, _), .hash): return .hash(modulus: modulus, remainder: remainder)
    case (.list(let keys, _), .list) where types.count > 1:
      var values: [StoredValue] = []
      for key in keys {
        guard case .row(let parts, _) = key, parts.count == types.count else {
          throw SQLError(.invalidTableDefinition, "IN must specify exactly one value per partitioning column")
        }
        for (part, type) in zip(parts, types) { values += try await boundValues([part], type, text: text) }
      }
      return .list(values)
    case (.list(let expressions, _), .list):
      return .list(
        try await boundValues(expressions, types[0], text: text))
    case (.range(let from, let to, let location), .range):
      return .range(
        from: try await datums(from, types, "FROM", at: location, text: text),
        to: try await datums(to, types, "TO", at: location, text: text))
    case (.hash(_, _, let location), let strategy), (.list(_, let location), let strategy),
      (.range(_, _, let location), let strategy):
      throw SQLError(
        .invalidTableDefinition, "invalid bound specification for a \(strategy) partition",
        position: text.characterPosition(of: location))
    }
  }

  private func boundValues(_ expressions: [Expression], _ type: SQLType, text: String) async throws(SQLError)
    -> [StoredValue]
  {
    var values: [StoredValue] = []
    for expression in expressions {
      // A dump has the bounds of MySQL's BIGINT UNSIGNED as numbers, which a cast to `bigint` would refuse.
      if type == .unsignedBigint, case .constant(.decimal(let digits), _) = expression, let number = UInt64(digits) {
        values.append(StoredValue(unsigned: number))
      } else {
        values += try await session.expressions.scalarValues([expression], [type], text: text)
      }
    }
    return values
  }

  private func datums(
    _ data: [PartitionBoundDeclaration.RangeDatum], _ types: [SQLType], _ clause: String, at location: SourceLocation,
    text: String
  ) async throws(SQLError) -> [PartitionBound.Datum] {
    guard data.count == types.count else {
      throw SQLError(
        .invalidTableDefinition, "\(clause) must specify exactly one value per partitioning column",
        position: text.characterPosition(of: location))
    }
    var result: [PartitionBound.Datum] = []
    for (datum, type) in zip(data, types) {
      switch datum {
      case .minimum: result.append(.minimum)
      case .maximum: result.append(.maximum)
      case .value(let expression):
        let value = try await boundValues([expression], type, text: text)[0]
        guard !value.isNull else {
          throw SQLError(
            .invalidTableDefinition, "cannot specify NULL in range bound",
            position: text.characterPosition(of: location))
        }
        result.append(.value(value))
      }
    }
    return result
  }
}

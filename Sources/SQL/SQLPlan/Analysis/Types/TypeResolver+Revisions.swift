import Metadata
import SQLTree
import SQLTypes

// Functions and casts whose results changed at a feature level. The catalog's tables name the former
// implementations, which older nodes run, and on which stored indexes, checks and partition keys depend.
extension TypeResolver {
  /// Whether the expression gets the newest implementations.
  var hasNewestFunctions: Bool { hasFunctions(after: .formerLocales) }
  private var usesRevisions: Bool { hasFunctions(after: .original) }

  /// Whether the expression gets the revisions that the generation lacks.
  func hasFunctions(after generation: FunctionGeneration) -> Bool {
    planner.image.featureLevel >= FeatureLevel.revisedFunctions
      && analyzer.context.formerGeneration.map { $0 > generation } != false
  }

  /// The signature with its newest implementation.
  func revised(_ signature: FunctionSignature, for arguments: [TypedExpression]) -> FunctionSignature {
    guard usesRevisions, signature.kind == .function else { return signature }
    let newest = hasFunctions(after: .formerRoutines) ? FunctionRevisions.sql(for: signature, arguments) : nil
    guard let sql = newest ?? FunctionRevisions.patternSQL(for: signature, arguments) else { return signature }
    return signature.with(.inline(sql))
  }

  // MARK: - The sign of an oid

  /// A cast between an oid and an integer, which reads the same 32 bits with or without a sign; nil for other casts.
  /// A cluster with older oid columns keeps the sign, so that new values match the stored ones in keys, joins and groups.
  func oidCast(_ value: TypedExpression, to target: SQLType) -> TypedExpression? {
    guard usesRevisions, !planner.image.hasFormerOIDs else { return nil }
    let (source, isSigned) = (value.type, target == .int4)
    var implementation = isSigned ? Self.toSigned : Self.toUnsigned
    if source == .oidArray, target == .int4Array {
      implementation = .sqlite("pg_oids_to_int4")
    } else if source == .int4Array, target == .oidArray {
      implementation = Self.toUnsignedArray
    } else if !(source == .int4 && target.isOID || source.isOID && isSigned) {
      return nil
    }
    if case .constant(.integer(let number), _) = value {
      let bits = UInt32(truncatingIfNeeded: number)
      return .constant(.integer(isSigned ? Int64(Int32(bitPattern: bits)) : Int64(bits)), target)
    }
    return value.converted(to: target, by: implementation)
  }

  private static let toUnsigned = FunctionImplementation.sqlite("pg_int4_to_oid")
  private static let toUnsignedArray = FunctionImplementation.inline(
    "pg_cast_array(\(SQLType.int4.oid), \(SQLType.oid.oid), $1)")
  private static let toSigned = FunctionImplementation.inline("(($1 << 32) >> 32)")
}

extension TypedExpression {
  fileprivate func converted(to type: SQLType, by implementation: FunctionImplementation) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: type.entry?.name ?? "cast", argumentTypes: [self.type], resultType: type,
      implementation: implementation)
    return .call(TypedExpression.Call(signature: signature, arguments: [self], type: type))
  }
}

extension FunctionSignature {
  func with(_ implementation: FunctionImplementation) -> FunctionSignature {
    FunctionSignature(
      kind: kind, name: name, argumentTypes: argumentTypes, resultType: resultType, isStrict: isStrict,
      volatility: volatility, implementation: implementation)
  }
}

extension Image {
  /// The built-in functions that a routine keeps, because older indexes or generated columns store its results.
  package func formerGeneration(of routine: FunctionDefinition) -> FunctionGeneration? {
    settings["sql.former_routines"] != nil && isFormer(routine.id, listedIn: "sql.former_routines")
      ? .formerRoutines : nil
  }
}

extension Planner {
  /// A planner that translates the index's expressions with the functions that its stored keys were computed with.
  package func keepingFunctions(of index: IndexDefinition, on table: TableDefinition) -> Planner {
    guard index.options.condition != nil || index.parts.contains(where: { $0.expression != nil }) else { return self }
    return oldest { former in
      func isFormer(_ stored: IndexExpression?, _ place: IndexPlace) -> Bool {
        guard let stored else { return true }
        guard let tree = try? StoredExpression(stored.expression, parse: parse).enclosedTree() else { return false }
        return (try? former.forStoredText.indexExpression(tree, place, of: table, text: nil))?.storageExpression
          == stored.storageExpression
      }
      return isFormer(index.options.condition, .condition) && index.parts.allSatisfy { isFormer($0.expression, .key) }
    }
  }

  /// The same for a check, which the table's rows have passed.
  package func keepingFunctions(of check: CheckDefinition, on table: TableDefinition) -> Planner {
    oldest { former in
      let translated = try? former.check(
        StoredExpression(check.expression, parse: parse).enclosedTree(), on: table, text: check.expression)
      return translated?.storageExpression == check.storageExpression
    }
  }

  /// Whether an earlier feature level would have stored the same expressions for the index.
  package func mayHaveFormerFunctions(_ index: IndexDefinition, on table: TableDefinition) -> Bool {
    keepingFunctions(of: index, on: table).formerGeneration != nil
  }

  /// Whether a generated column's expression has other results in a former routine. One of MySQL keeps its own generation.
  package func hasRevisedFunctions(_ text: String, on table: TableDefinition) -> Bool {
    var former = self
    former.formerGeneration = .formerRoutines
    let texts = [former, self].map {
      try? $0.forStoredText.indexExpression(
        StoredExpression(text, parse: parse).enclosedTree(), .key, of: table, text: nil
      ).storageExpression
    }
    return texts[0] != texts[1] && !text.hasPrefix("mysql.")
  }

  /// Tries each generation of functions, and falls back on the newest.
  private func oldest(where matches: (Planner) -> Bool) -> Planner {
    var former = self
    for generation in FunctionGeneration.allCases {
      former.formerGeneration = generation
      if matches(former) { return former }
    }
    return self
  }
}

extension ExpressionAnalyzer {
  /// A key or the condition of an index, with the values that the index has.
  func indexed(_ text: String, by index: IndexDefinition, on table: TableDefinition, _ scope: Scope) throws(SQLError)
    -> TypedExpression
  {
    let outer = analyzer.context.formerGeneration
    analyzer.context.formerGeneration = planner.keepingFunctions(of: index, on: table).formerGeneration
    defer { analyzer.context.formerGeneration = outer }
    return try inStoredText { () throws(SQLError) in try blanks.trimmed(analyze(analyzer.parseExpression(text), scope))
    }
  }
}

extension SQLType {
  fileprivate var isOID: Bool { self == .oid || isRegistered }
}

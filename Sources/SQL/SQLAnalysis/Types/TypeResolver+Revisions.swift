import Metadata
import SQLTree
import SQLTypes

// Functions and casts whose results changed at a feature level. The catalog's tables name the former
// implementations, which older nodes run, and on which stored indexes, checks and partition keys depend.
extension TypeResolver {
  /// Whether the expression gets the newest implementations.
  package var hasNewestFunctions: Bool { hasFunctions(after: .formerLocales) }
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

extension SQLType {
  fileprivate var isOID: Bool { self == .oid || isRegistered }
}

import Metadata
import SQLTree
import SQLTypes

/// A `char(n)` is stored without its trailing blanks, which its length implies. Where the length gets lost, as in `max(a)` or
/// `coalesce(a, 'x')`, the value takes its blanks along (`SQLType.keepsBlanks`). Most operations trim them again.
package struct TrailingBlanks: AnalyzerPart {
  package let analyzer: Analyzer

  /// The names of the calls that convert between the two forms. No SQL text spells them.
  package static let (padding, trimming) = ("with blanks", "without blanks")

  private static let seeingFunctions: Set<String> = [
    "~~", "!~~", "~~*", "!~~*", "~", "!~", "~*", "!~*", "octet_length", "concat", "concat_ws", "format", "to_json",
    "to_jsonb", "json_build_object", "jsonb_build_object", "json_build_array", "jsonb_build_array", "json_agg",
    "json_agg_strict", "jsonb_agg_strict", "json_object_agg_strict", "json_object_agg_unique",
    "json_object_agg_unique_strict", "jsonb_object_agg_strict", "jsonb_object_agg_unique",
    "jsonb_object_agg_unique_strict",
    "jsonb_agg", "json_object_agg", "jsonb_object_agg", "array_to_string", "array_to_json",
  ]

  package static func areSeen(by signature: FunctionSignature) -> Bool { seeingFunctions.contains(signature.name) }

  /// The type for new values: a `bpchar` without a length keeps their blanks.
  func keeping(_ type: SQLType) -> SQLType {
    type.isPadded && type.modifier == -1 && mysql == nil && typing.hasFunctions(after: .formerRoutines)
      ? type.with(modifier: SQLType.blanksModifier) : type
  }

  /// A parameter that is declared as `bpchar` keeps its blanks. So does an inferred one that has several uses, in a second analysis.
  func noteUse(ofParameter number: Int) {
    analyzer.parameterTypes[number - 1] = keeping(analyzer.parameterTypes[number - 1])
  }

  /// A conversion that adds or trims blanks; nil for other conversions.
  func coerce(_ value: TypedExpression, to target: SQLType, _ context: CastContext, at location: SourceLocation)
    throws(SQLError) -> TypedExpression?
  {
    let source = value.type
    let step: TypedExpression
    if target.keepsBlanks {
      if let padded = try padded(value, to: target, context) { return padded }
      step = try typing.coerce(value, to: target.base, context, at: location)
    } else if source.keepsBlanks {
      // A cast through the value's text sees the blanks, and a new length trims them by itself.
      guard source.category == target.category, !target.isPadded || target.modifier < 0 else { return nil }
      step = trimmed(value)
    } else {
      guard source.characterLength != nil, [.xml, .json, .bytea].contains(target), keeping(.bpchar).keepsBlanks else {
        return nil
      }
      step = try withoutLength(value)
    }
    return try typing.coerce(step, to: target, context, at: location)
  }

  /// The value as one of a type that keeps blanks; nil if it needs an ordinary cast first.
  private func padded(_ value: TypedExpression, to target: SQLType, _ context: CastContext = .implicit) throws(SQLError)
    -> TypedExpression?
  {
    let (source, type) = (value.type, target.with(collation: value.type.collation))
    switch value {
    case .constant(.null, _): return .constant(.null, type)
    case .constant(.text(let text), .unknown):
      return .constant(try TypeInput.parse(text, as: type, context: .standard), type)
    case .parameter(let number, .unknown):
      return .parameter(number, try typing.resolveParameter(number, to: type, at: -1))
    default: break
    }
    guard source.oid == target.oid else {
      let texts: [SQLType] = target.isArray ? [.textArray, .varcharArray] : [.text, .varchar]
      return texts.contains(source.base) ? typing.retyped(value, type) : nil
    }
    // After a cast, a column must still find its index and its partition.
    guard !source.keepsBlanks, context != .explicit else { return value }
    let sql =
      source.characterLength.map { "pg_rpad($1, \($0))" }
      ?? (source.modifier < 0 ? "($1)" : "pg_in(\(source.oid), $1, \(source.modifier))")
    return typing.call(Self.padding, [value], type, .inline(sql))
  }

  /// The value without the blanks that it keeps.
  package func trimmed(_ value: TypedExpression) -> TypedExpression {
    guard value.type.keepsBlanks else { return value }
    let type = value.type.with(modifier: -1)
    if case .constant(let constant, _) = value, !type.isArray {
      return .constant(KeyOrder.normalized(constant, .bpchar), type)
    }
    // An inlined function compares its argument.
    if case .call(let call) = value, call.signature.name == Self.padding { return call.arguments[0] }
    return typing.call(
      Self.trimming, [value], type, type.isArray ? .inline("pg_in(\(type.oid), $1, -1)") : .sqlite("pg_rtrim_blanks"))
  }

  /// Whether `=` compares a table's column that keeps blanks with like columns or with fixed values. Its index then serves.
  /// Subqueries may pass such a column on.
  func searchesColumn(_ operands: [TypedExpression]) -> Bool {
    func isColumn(_ value: TypedExpression) -> Bool {
      guard case .column(let relation, let index, let type) = value, type.keepsBlanks, !type.isArray else {
        return false
      }
      if case .table = analyzer.rangeTable[relation].source { return true }
      guard case .select(let select)? = analyzer.query(ofRelation: relation)?.body else { return false }
      return index < select.targets.count && isColumn(select.targets[index])
    }
    return operands.contains(where: isColumn) && operands.allSatisfy { isColumn($0) || $0.relations.isEmpty }
  }

  /// The call with the blanks of its arguments, if it sees or returns them.
  ///
  /// - Parameter written: the arguments before they were converted, and so trimmed.
  func restored(in call: TypedExpression.Call, from written: [TypedExpression]) throws(SQLError) -> TypedExpression.Call
  {
    var call = call
    let places = written.indices.filter { call.arguments[$0].type.isPadded }
    let lengths = Set(places.map { written[$0].type.isPadded ? written[$0].type.modifier : -1 })
    if call.type.isPadded, keeping(.bpchar).keepsBlanks {
      if lengths.count == 1, let length = lengths.first, length >= 0 {
        call.type.modifier = length
        return call
      }
      call.type.modifier = SQLType.blanksModifier
      for place in places {
        let type = keeping(call.arguments[place].type.base)
        call.arguments[place] = try padded(written[place], to: type) ?? call.arguments[place]
      }
      if !call.type.isArray { call.signature = call.signature.ordered(as: call.type) }
      return call
    }
    if call.signature.name == "=", searchesColumn(written) {
      call.signature = Self.equality
    } else if !Self.areSeen(by: call.signature) {
      return call
    }
    for place in places where written[place].type.keepsBlanks { call.arguments[place] = written[place] }
    return call
  }

  /// `=` for operands with blanks.
  static let equality = FunctionSignature(
    kind: .infixOperator, name: "=", argumentTypes: [.bpchar, .bpchar], resultType: .bool,
    implementation: .inline("($1 COLLATE RTRIM = $2)"))

  /// A `char(n)` with its blanks in place of its length, as an aggregate or a window function returns it.
  func withoutLength(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    guard value.type.oid == SQLType.bpchar.oid, value.type.modifier >= 0 else { return value }
    return try typing.coerce(typing.collated(value), to: keeping(.bpchar), .implicit)
  }
}

extension TypeName {
  /// The `bpchar` from before feature level 29.
  package static let trimmedCharacters = "bpchar without blanks"
}

extension AnalyzerPart {
  package var blanks: TrailingBlanks { TrailingBlanks(analyzer: analyzer) }
}

extension TypedExpression {
  /// The operand, if it only adds or trims trailing blanks.
  package var beforeBlanks: TypedExpression? {
    guard case .call(let call) = self, call.type.isPadded else { return nil }
    return [TrailingBlanks.padding, TrailingBlanks.trimming].contains(call.signature.name) ? call.arguments[0] : nil
  }
}

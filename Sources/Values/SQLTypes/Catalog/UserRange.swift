/// A user's range type. It has the functions and operators of `tsrange`, which is continuous too.
package struct UserRange {
  package let range: SQLType
  package let multirange: SQLType?
  private let subtype: SQLType

  package init?(_ range: SQLType, multirange: SQLType?) {
    guard let form = range.definition?.range else { return nil }
    (self.range, self.multirange, subtype) = (range, multirange, form.subtype)
  }

  /// Its signatures that correspond to those of `tsrange` and `tsmultirange` among these.
  package func signatures(like signatures: [FunctionSignature]) -> [FunctionSignature] {
    let models = [SQLType.named("tsrange"): range, SQLType.named("tsmultirange"): multirange]
    func replaced(_ type: SQLType) -> SQLType? { models[type] ?? (type == .timestamp ? subtype : type) }
    return signatures.compactMap {
      let arguments = $0.argumentTypes.compactMap(replaced)
      guard $0.argumentTypes.contains(where: { models[$0] != nil }), arguments.count == $0.argumentTypes.count,
        let result = replaced($0.resultType)
      else { return nil }
      return FunctionSignature(
        kind: $0.kind, name: $0.name, argumentTypes: arguments, isVariadic: $0.isVariadic, resultType: result,
        isStrict: $0.isStrict, implementation: $0.implementation)
    }
  }

  /// The functions that have the name of the range type or of the multirange type.
  package func constructors(of type: SQLType) -> [FunctionSignature] {
    let name = type.entry?.name ?? ""
    guard type == range else {
      return [
        FunctionSignature(
          kind: .function, name: name, argumentTypes: [], resultType: type, implementation: .inline("(x'02')")),
        FunctionSignature(
          kind: .function, name: name, argumentTypes: [range], isVariadic: true, resultType: type,
          implementation: .sqlite("pg_multirange")),
      ]
    }
    return [([], "'[)'"), ([SQLType.text], "$3")].map { more, flags in
      FunctionSignature(
        kind: .function, name: name, argumentTypes: [subtype, subtype] + more, resultType: range, isStrict: false,
        implementation: .inline("pg_range_make('\(subtype.entry?.name ?? "")', $1, $2, \(flags))"))
    }
  }
}

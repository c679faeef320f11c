// A range type of a user has the functions and operators of `tsrange`, which is continuous too.
extension FunctionCatalog {
  /// The signatures of the users' range types among `types` that correspond to those of `tsrange` in `signatures`.
  package static func forUserRanges(_ signatures: [FunctionSignature], among types: [SQLType]) -> [FunctionSignature] {
    guard let range = types.lazy.map(\.withoutDomain).first(where: { $0.userRange != nil }),
      let subtype = range.userRange?.subtype, let model = SQLType.named("tsrange")
    else { return [] }
    func replaced(_ type: SQLType) -> SQLType { type == model ? range : type == .timestamp ? subtype : type }
    return signatures.filter {
      $0.argumentTypes.contains(model) && ($0.argumentTypes + [$0.resultType]).allSatisfy { $0.entry?.typtype != "m" }
    }.map {
      FunctionSignature(
        kind: $0.kind, name: $0.name, argumentTypes: $0.argumentTypes.map(replaced),
        resultType: replaced($0.resultType), isStrict: $0.isStrict, implementation: $0.implementation)
    }
  }

  /// `name(lower, upper)` and `name(lower, upper, flags)`; empty unless it is a user's range type.
  package static func constructors(of range: SQLType) -> [FunctionSignature] {
    guard let form = range.userRange, let subtype = form.subtype.entry?.name else { return [] }
    return [([], "'[)'"), ([SQLType.text], "$3")].map { more, flags in
      FunctionSignature(
        kind: .function, name: form.name, argumentTypes: [form.subtype, form.subtype] + more, resultType: range,
        isStrict: false, implementation: .inline("pg_range_make('\(subtype)', $1, $2, \(flags))"))
    }
  }
}

extension SQLType {
  fileprivate var userRange: RangeForm? { definition?.range.flatMap { isArray ? nil : $0 } }
}

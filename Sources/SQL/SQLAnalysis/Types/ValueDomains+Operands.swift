import SQLTypes

// Operands whose domains do not matter to the function or cast that takes them.
extension ValueDomains {
  /// The arguments of a built-in function. An array of a domain becomes one of its base type beside a value of another type.
  func operands(_ arguments: [TypedExpression], of candidate: TypeResolver.Candidate) -> [TypedExpression] {
    guard arguments.contains(where: { $0.type.definition != nil }), !isInTableDefinition else { return arguments }
    let first = zip(candidate.types, arguments).first { $0.isPolymorphic && $1.type != .unknown }?.1
    return zip(candidate.types, arguments).map { parameter, value in
      if typing.isArrayPolymorphic(parameter), value.type.isArrayOfScalarDomain,
        first?.type.hasDomain == false || element(of: candidate.types, arguments) == nil
      {
        return relabeled(value, value.type.plain)
      }
      let result = candidate.signature.resultType
      if result.category == .string || result.category == .userDefined { return withLengths(value) }
      let isPadded = value.type.hasDomain && value.type.plain.isPadded
      return isPadded && !result.isPolymorphic ? relabeled(value, value.type.plain) : value
    }
  }

  /// An array or record for output. A tablet learns the length of `char(n)` from the type, and a domain's type has none.
  func withLengths(_ value: TypedExpression) -> TypedExpression {
    guard value.type.definition != nil, !isInTableDefinition, let type = value.type.withLengthsOfDomains else {
      return value
    }
    analyzer.dependencies.passesDomain = true
    return relabeled(value, type)
  }

  /// An array of a relation's own rows as an array of its row type, which differs only in domains; nil for other values.
  func rows(_ value: TypedExpression, as target: SQLType) -> TypedExpression? {
    guard let given = value.type.elementType, target.elementType?.takesRows(of: given) == true else { return nil }
    return relabeled(value, target)
  }

  /// Whether the value has this domain already. Only such a value makes the statement ask for marks.
  package func needsNoCheck(_ value: TypedExpression, for domain: SQLType) -> Bool {
    mysql == nil && domain.hasConstraints && type(of: value).oid == domain.oid && request(for: [value])
  }

  private func relabeled(_ value: TypedExpression, _ type: SQLType) -> TypedExpression {
    typing.call("relabeled as", [value], type, .inline("$1"))
  }
}

extension SQLType {
  var isArrayOfScalarDomain: Bool { hasDomain && elementType?.withoutDomain.isArray == false }

  /// The type with `char(n)` for each domain over it; nil if it has none.
  fileprivate var withLengthsOfDomains: SQLType? {
    if hasDomain { return plain.isPadded ? plain : plain.hasDomain ? nil : plain.withLengthsOfDomains }
    guard let form = composite, let entry else { return elementType?.withLengthsOfDomains?.arrayType }
    let types = form.attributes.map(\.type.withLengthsOfDomains)
    guard types.contains(where: { $0 != nil }) else { return nil }
    let attributes = zip(form.attributes, types).map { CompositeForm.Attribute(name: $0.name, type: $1 ?? $0.type) }
    guard oid != SQLType.record.oid else { return .record(of: attributes, relationOID: form.relationOID) }
    // The casts that users have defined go by the oid.
    return UserType(
      oid: oid, arrayOID: entry.arrayOID, name: entry.name, displayName: entry.displayName, category: .composite,
      form: CompositeForm(attributes: attributes)
    ).type
  }
}

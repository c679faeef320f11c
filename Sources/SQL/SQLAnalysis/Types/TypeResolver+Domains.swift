import Metadata
import SQLTree
import SQLTypes

// Domains.
extension TypeResolver {
  /// The value as one of a domain. It has the base type: only what becomes a value of the domain is checked.
  func domainValue(
    _ expression: TypedExpression, _ target: SQLType, _ domain: DomainForm, _ context: CastContext,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var openParameter: Int?
    if case .parameter(let number, _) = expression, analyzer.parameterTypes.dropFirst(number - 1).first == .unknown {
      openParameter = number
    }
    let value = try coerce(expression, to: domain.base, context, at: location)
    // Clients are told that the parameter has the domain.
    if let openParameter { analyzer.parameterTypes[openParameter - 1] = target.base }
    guard domain.isNotNull || !domain.constraints.isEmpty else { return value }
    let scope = Scope(parent: nil)
    let column = Scope.Column(name: "value", expression: value)
    scope.items.append(Scope.Item(name: "", schema: nil, columns: [column], visibleColumns: [column], hasName: false))
    let outer = analyzer.enterCatalogText(as: .check)
    defer { analyzer.leave(outer) }
    var arguments: [TypedExpression] = [
      value, .constant(.text(domain.name), .text), .constant(.boolean(domain.isNotNull), .bool),
    ]
    for constraint in domain.constraints {
      let test = try expressions.analyze(analyzer.parseExpression(constraint.expression), scope)
      arguments += [
        try coerceToBoolean(test, clause: "CHECK", at: -1), .constant(.text(constraint.name), .text),
      ]
    }
    return call(domain.name, arguments, value.type, .sqlite("pg_domain"))
  }

  /// An array or composite value whose elements or fields are checked against their domains.
  func checkingParts(of value: TypedExpression) throws(SQLError) -> TypedExpression {
    let type = value.type
    guard type.hasConstraints else { return value }
    if let element = type.elementType {
      // A short literal needs no subquery, which checks and indexes cannot have.
      if let text = value.literal?.textValue, let items = try? ArrayText.parse(text).texts, items.count <= 100 {
        let base = element.withoutDomain
        let values = try items.map { item throws(SQLError) in
          let stored = try item.map { text throws(SQLError) in try TypeInput.parse(text, as: base, context: .stored) }
          return try coerce(.constant(stored ?? .null, base), to: element, .assignment)
        }
        return checked(value, by: values)
      }
      let alias = "e\(element.oid)"
      let base = element.withoutDomain
      let each = call(Self.rowFunction, [], base, .inline("pg_in(\(base.stored.oid), \(alias).value ->> 0, -1)"))
      return call(
        Self.rowFunction, [value, try coerce(each, to: element, .assignment)], type,
        .inline("(CASE WHEN (SELECT count($2) FROM json_each(pg_array_rows($1)) AS \(alias)) >= 0 THEN $1 END)"))
    }
    var parts: [TypedExpression] = []
    for (field, attribute) in zip(fields(of: value) ?? [], type.composite?.attributes ?? [])
    where attribute.type.hasConstraints {
      parts.append(try coerce(field, to: attribute.type, .assignment))
    }
    return checked(value, by: parts)
  }

  /// The value, after its parts have been computed, which may fail.
  private func checked(_ value: TypedExpression, by parts: [TypedExpression]) -> TypedExpression {
    guard !parts.isEmpty else { return value }
    let checks = parts.indices.map { "$\($0 + 2)" }.joined(separator: ", ")
    return call(
      Self.rowFunction, [value] + parts, value.type,
      .inline("(CASE WHEN $1 IS NULL THEN NULL WHEN pg_num_nulls(\(checks)) >= 0 THEN $1 END)"))
  }
}

extension SQLType {
  /// Whether a domain restricts its values, or parts of them.
  package var hasConstraints: Bool {
    if let domain = definition?.domain {
      return domain.isNotNull || !domain.constraints.isEmpty || domain.base.hasConstraints
    }
    return definition?.composite?.attributes.contains { $0.type.hasConstraints } ?? false
  }

  /// For an array of a domain the array of its base type, else the type itself.
  var ofBaseElements: SQLType { definition?.domain == nil ? self : elementType?.withoutDomain.arrayType ?? self }

  /// The default of a domain, or of one that it is based on.
  package var domainDefault: String? {
    guard let domain = definition?.domain, !(isArray && elementType != nil) else { return nil }
    return domain.defaultExpression ?? domain.base.domainDefault
  }
}

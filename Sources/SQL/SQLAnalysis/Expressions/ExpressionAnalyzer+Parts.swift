import SQLTree
import SQLTypes

// Slices, and assignments to parts of columns.
extension ExpressionAnalyzer {
  /// `array[1:2][3]`: if one subscript is a slice, the others are slices from 1.
  func slice(
    _ array: TypedExpression, _ steps: [Indirection], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    guard array.type.elementType != nil else {
      throw failure(
        .datatypeMismatch,
        "cannot subscript type \(array.type.displayName) because it does not support subscripting", at: location)
    }
    return typing.call(
      "array_slice", [array] + (try bounds(steps, scope, at: location)), array.type.paddedBase,
      .sqlite("pg_array_slice"))
  }

  private func subscriptValue(
    _ index: Expression, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let typed = try analyze(index, scope)
    guard typing.canCoerce(typed.type, .int4, .assignment) else {
      throw failure(
        .datatypeMismatch, "array subscript must have type integer", at: self.location(index, location))
    }
    return try typing.coerce(typed, to: .int4, .assignment, at: self.location(index, location))
  }

  private func bounds(
    _ steps: [Indirection], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> [TypedExpression] {
    let open = TypedExpression.constant(.text(""), .text)
    var bounds: [TypedExpression] = []
    for step in steps {
      switch step {
      case .subscripted(let index):
        bounds += [.constant(.integer(1), .int4), try subscriptValue(index, scope, at: location)]
      case .slice(let lower, let upper):
        bounds.append(
          try lower.map { (index) throws(SQLError) in try self.subscriptValue(index, scope, at: location) } ?? open)
        bounds.append(
          try upper.map { (index) throws(SQLError) in try self.subscriptValue(index, scope, at: location) } ?? open)
      case .field, .star: throw unsupported("a field of an array", at: location)
      }
    }
    return bounds
  }

  // MARK: Assignments

  /// A column's new value where the source is only a part of it: `a[1]`, `a[1:2]`, `c.field`, `j['key']`.
  package func assignment(
    of source: TypedExpression, to steps: ArraySlice<Indirection>, of old: TypedExpression, _ type: SQLType,
    column: String, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    guard let first = steps.first else {
      return try typing.coerceForAssignment(source, to: type, column: column, at: location)
    }
    let type = type.withoutDomain
    if case .field(let name) = first {
      guard let form = type.composite else {
        throw failure(
          .datatypeMismatch,
          "cannot assign to field \"\(name)\" of column \"\(column)\" because its type \(type.displayName) is not a "
            + "composite type", at: location)
      }
      guard let place = form.attributes.firstIndex(where: { $0.name == name }) else {
        throw failure(
          .undefinedColumn,
          "cannot assign to field \"\(name)\" of column \"\(column)\" because there is no such column in data type "
            + type.displayName, at: location
        ).about(name)
      }
      let attribute = form.attributes[place].type
      let value = try assignment(
        of: source, to: steps.dropFirst(), of: typing.field(name, of: old, at: location), attribute, column: column,
        scope,
        at: location)
      return typing.call(
        "row", [old, value], type.base,
        .inline(
          "pg_record_set($1, \(place), \(form.attributes.count), \(attribute.withoutDomain.argument), $2)"))
    }
    let subscripts = Array(steps.prefix { if case .field = $0 { false } else { true } })
    if type.oid == SQLType.jsonb.oid {
      return try jsonAssignment(of: source, to: subscripts, of: old, scope, at: location)
    }
    guard let element = type.elementType else {
      throw failure(
        .datatypeMismatch, "cannot subscript type \(type.displayName) because it does not support subscripting",
        at: location)
    }
    var source = source
    if subscripts.count < steps.count {
      source = try assignment(
        of: source, to: steps.dropFirst(subscripts.count), of: subscripted(old, subscripts, scope, at: location),
        element,
        column: column, scope, at: location)
    }
    let isSlice = subscripts.contains { if case .slice = $0 { true } else { false } }
    let wanted = isSlice ? type.base : element.withoutDomain.base
    guard typing.canCoerce(source.type, wanted, .assignment) else {
      throw failure(
        .datatypeMismatch,
        "subscripted assignment to \"\(column)\" requires type \(wanted.displayName) but expression is of type "
          + source.type.displayName, at: location, hint: "You will need to rewrite or cast the expression.")
    }
    let value = try typing.coerce(
      source, to: isSlice ? type.paddedBase : element, .assignment, at: location)
    if isSlice {
      return typing.call(
        "array_set", [old, value] + (try bounds(subscripts, scope, at: location)), type.base,
        .sqlite("pg_array_set_slice"))
    }
    var arguments = [old, value]
    for case .subscripted(let index) in subscripts { arguments.append(try subscriptValue(index, scope, at: location)) }
    let places = arguments.indices.map { "$\($0 + 1)" }.joined(separator: ", ")
    return typing.call("array_set", arguments, type.base, .inline("pg_array_set(\(element.argument), \(places))"))
  }

  private func jsonAssignment(
    of source: TypedExpression, to steps: [Indirection], of old: TypedExpression, _ scope: Scope,
    at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var path: [TypedExpression] = []
    // What a null document becomes.
    var empty = "{}"
    for step in steps {
      guard case .subscripted(let index) = step else {
        throw failure(.datatypeMismatch, "jsonb subscript does not support slices", at: location)
      }
      let typed = try analyze(index, scope)
      if path.isEmpty, typing.canCoerce(typed.type, .int4, .implicit), typed.type.oid != SQLType.unknown.oid {
        empty = "[]"
      }
      path.append(try typing.cast(typed, to: .text, at: location))
    }
    let value = try typing.coerceForAssignment(source, to: .jsonb, column: "", at: location)
    return typing.call(
      "jsonb_set", [old, .array(path, .textArray), value], .jsonb,
      .inline("pg_jsonb_assign(coalesce($1, '\(empty)'), $2, coalesce($3, 'null'))"))
  }
}

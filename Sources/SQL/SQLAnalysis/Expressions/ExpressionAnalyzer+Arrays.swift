import SQLTree
import SQLTypes

// ARRAY[…], and elements of arrays.
extension ExpressionAnalyzer {
  /// `ARRAY[…]`: the element type is the common type of all elements.
  func array(
    _ items: [Expression], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    guard !items.isEmpty else {
      throw failure(
        .indeterminateDatatype, "cannot determine type of empty array", at: location,
        hint: "Explicitly cast to the desired type, for example ARRAY[]::integer[].")
    }
    let (values, type) = try common(items, "ARRAY", scope, at: location)
    domains.noteElements(values, at: location)
    // Nested arrays are the rows of one array: the type is the same.
    guard let arrayType = type.isArray ? type.paddedBase : type.paddedBase.arrayType else {
      throw failure(
        .undefinedObject, "could not find array type for data type \(type.displayName)", at: location)
    }
    return try checkedArray(values, arrayType, at: location)
  }

  /// `ARRAY[…]::type[]`: each element is cast separately.
  func array(
    _ items: [Expression], of element: SQLType, _ type: SQLType, _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var elements: [TypedExpression] = []
    let isNested = items.contains { if case .array = $0 { true } else { false } }
    for item in items {
      if case .array(let inner, let place) = item {
        elements.append(try array(inner, of: element, type, scope, at: place))
        continue
      }
      let typed = try analyze(item, scope)
      domains.noteElements([typed], at: location)
      // Beside an array, a quoted literal is one too: ARRAY['{NULL}', ARRAY[1]].
      let isArray = typed.type.isArray || isNested && typed.type.oid == SQLType.unknown.oid
      let target = isArray ? type : element
      let value = try typing.cast(typed, to: target, at: self.location(item, location))
      elements.append(try target.keepsBlanks ? typing.coerce(value, to: target, .implicit) : value)
    }
    return try checkedArray(elements, type, at: location)
  }

  private func checkedArray(
    _ elements: [TypedExpression], _ type: SQLType, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    let array = TypedExpression.array(elements, type)
    guard array.hasMatchingRows else {
      throw failure(
        .arraySubscriptError, "multidimensional arrays must have array expressions with matching dimensions",
        at: location)
    }
    return array
  }

  /// The elements of an array constructor or constant.
  func constantItems(_ array: TypedExpression) throws(SQLError) -> [TypedExpression]? {
    if let items = array.arrayItems { return items }
    guard case .constant(.text(let literal), let type) = array.unwrapped, let element = type.elementType else {
      return nil
    }
    var items: [TypedExpression] = []
    for text in try ArrayText.parse(literal).texts {
      let value =
        try text.map { text throws(SQLError) in try TypeInput.parse(text, as: element.base, context: .stored) } ?? .null
      items.append(.constant(value, element.base))
    }
    return items
  }

  /// `document['key'][0]`: keys and indexes form a path.
  private func jsonPath(
    _ document: TypedExpression, _ steps: [Indirection], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var path: [TypedExpression] = []
    for case .subscripted(let index) in steps {
      let typed = try analyze(index, scope)
      let place = self.location(index, location)
      guard typing.canCoerce(typed.type, .int4, .implicit) || typed.type.category == .string else {
        throw failure(
          .datatypeMismatch, "subscript type \(typed.type.displayName) is not supported", at: place,
          hint: "jsonb subscript must be coercible to either integer or text.")
      }
      path.append(try typing.cast(typed, to: .text, at: place))
    }
    return try typing.operatorCall(["#>"], document, .array(path, .textArray), at: location)
  }

  /// `x[1]`, `x[1][2]`, `(x).field`.
  func indirection(
    _ value: Expression, _ steps: [Indirection], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    var result = try analyze(value, scope)
    var rest = steps[...]
    while let first = rest.first {
      if case .field(let name) = first {
        analyzer.noteName { $0.fields.append((result.type.withoutDomain.oid, name)) }
        result = try typing.field(name, of: result, at: location)
        rest.removeFirst()
      } else {
        let subscripts = Array(rest.prefix { if case .field = $0 { false } else { true } })
        result = try subscripted(result, subscripts, scope, at: self.location(value, location))
        rest.removeFirst(subscripts.count)
      }
    }
    return result
  }

  /// An element or slice of an array, or a part of a document.
  func subscripted(
    _ typed: TypedExpression, _ steps: [Indirection], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedExpression {
    if steps.contains(where: { if case .slice = $0 { true } else { false } }), typed.type.oid != SQLType.jsonb.oid {
      return try slice(typed, steps, scope, at: location)
    }
    var subscripts: [TypedExpression] = []
    for step in steps {
      switch step {
      case .subscripted where typed.type.oid == SQLType.jsonb.oid: break
      case .subscripted(let index):
        subscripts.append(
          try typing.coerce(analyze(index, scope), to: .int4, .assignment, at: self.location(index, location)))
      case .slice: throw unsupported("an array slice", at: location)
      case .field, .star: throw unsupported("expanding a composite value", at: location)
      }
    }
    if typed.type.oid == SQLType.jsonb.oid { return try jsonPath(typed, steps, scope, at: location) }
    if typed.type == .point, subscripts.count == 1 {
      return typing.call("name_subscript", [typed] + subscripts, .float8, .sqlite("pg_point_part"))
    }
    if typed.type.oid == SQLType.name.oid, subscripts.count == 1 {
      let signature = FunctionSignature(
        kind: .function, name: "name_subscript", argumentTypes: [.name, .int4], resultType: .char,
        implementation: .inline("substr($1, $2 + 1, 1)"))
      return .call(TypedExpression.Call(signature: signature, arguments: [typed] + subscripts, type: .char))
    }
    let operand = try arrayOfVector(typed, at: location)
    guard let element = operand.type.elementType?.withoutDomain else {
      throw failure(
        .datatypeMismatch,
        "cannot subscript type \(operand.type.displayName) because it does not support subscripting",
        at: location)
    }
    guard subscripts.count <= 6 else {
      throw failure(
        .programLimitExceeded,
        "number of array dimensions (\(subscripts.count)) exceeds the maximum allowed (6)", at: location)
    }
    if subscripts.count == 1 { return .element(operand, index: subscripts[0], element.paddedBase) }
    let places = subscripts.indices.map { "$\($0 + 2)" }.joined(separator: ", ")
    let signature = FunctionSignature(
      kind: .function, name: "array_subscript", argumentTypes: [operand.type] + subscripts.map(\.type),
      resultType: element.base,
      implementation: .inline("pg_in(\(element.stored.oid), pg_array_get($1, \(places)), \(element.readingModifier))")
    )
    return .call(
      TypedExpression.Call(signature: signature, arguments: [operand] + subscripts, type: element.paddedBase))
  }

  /// The catalog's vectors become arrays with subscripts from 0; other values stay as they are.
  func arrayOfVector(_ value: TypedExpression, at location: SourceLocation = -1) throws(SQLError) -> TypedExpression {
    switch value.type.oid {
    case SQLType.int2vector.oid: try typing.coerce(value, to: .int2Array, .implicit, at: location)
    case SQLType.oidvector.oid: try typing.coerce(value, to: .oidArray, .implicit, at: location)
    default: value
    }
  }
}

extension TypedExpression {
  /// The lengths of an ARRAY[…] and of nested ones; nil if they are only known at run time.
  private var arrayLengths: [Int]? {
    guard case .array(let items, _) = self else { return nil }
    guard let first = items.first, first.type.isArray else { return [items.count] }
    return first.arrayLengths.map { [items.count] + $0 }
  }

  /// The elements of an ARRAY[…], with those of nested ones; nil if it contains arrays in another form.
  var arrayItems: [TypedExpression]? {
    guard case .array(let items, _) = self else { return nil }
    guard let first = items.first, first.type.isArray else { return items }
    let inner = items.compactMap(\.arrayItems)
    return inner.count == items.count ? inner.flatMap { $0 } : nil
  }

  /// False if nested arrays differ in length.
  fileprivate var hasMatchingRows: Bool {
    guard case .array(let items, _) = self, let first = items.first else { return true }
    let lengths = first.type.isArray ? first.arrayLengths : nil
    return items.allSatisfy { item in
      item.type.isArray == first.type.isArray
        && (lengths == nil || item.arrayLengths == nil || item.arrayLengths == lengths)
    }
  }
}

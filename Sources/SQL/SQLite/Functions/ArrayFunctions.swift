import SQLTypes

/// Functions of arrays. A typed argument is passed as two: the type's oid and the value. Arrays are passed as literals.
enum ArrayFunctions {
  static let all: [ScalarFunction] = comparisons + sets + shape + changes + searches + ArrayQuantifiers.all + texts

  /// The elements of a typed array argument, with their type.
  static func elements(
    _ a: SQLiteArguments, _ index: Int, _ context: SessionContext
  ) throws(SQLError) -> (type: SQLType, values: [StoredValue], literal: ArrayText.Elements) {
    let type = a.type(index)
    let element = type.elementType ?? .text
    let isVector = type.oid == SQLType.int2vector.oid || type.oid == SQLType.oidvector.oid
    let literal = isVector ? ArrayText.parseVector(a.text(index + 1)) : try a.array(index + 1)
    let storing = context.elements
    var values: [StoredValue] = []
    values.reserveCapacity(literal.texts.count)
    for text in literal.texts {
      if let text {
        values.append(try TypeInput.parse(text, as: element, context: storing))
      } else {
        values.append(.null)
      }
    }
    return (element, values, literal)
  }

  private static let comparisons: [ScalarFunction] = [
    compare("eq") { $0 == 0 }, compare("ne") { $0 != 0 }, compare("lt") { $0 < 0 }, compare("le") { $0 <= 0 },
    compare("gt") { $0 > 0 }, compare("ge") { $0 >= 0 },
  ]

  private static func compare(_ name: String, _ test: @escaping @Sendable (Int) -> Bool) -> ScalarFunction {
    ScalarFunction("pg_array_\(name)", 4) { a, context throws(SQLError) in
      .boolean(test(ValueOrder.compareByValue(a[1], a[3], as: a.type(0), in: context.conversion)))
    }
  }

  private static func contains(
    _ values: [StoredValue], _ value: StoredValue, _ type: SQLType, _ context: SessionContext
  ) -> Bool {
    !value.isNull && !Interruption.isRequested
      && values.contains { matches($0, value, type, context) }
  }

  private static let sets: [ScalarFunction] = [
    ScalarFunction("pg_array_contains", 4) { a, context throws(SQLError) in
      let (type, outer, _) = try elements(a, 0, context)
      return .boolean(try elements(a, 2, context).values.allSatisfy { contains(outer, $0, type, context) })
    },
    ScalarFunction("pg_array_contained", 4) { a, context throws(SQLError) in
      let (type, inner, _) = try elements(a, 0, context)
      let outer = try elements(a, 2, context).values
      return .boolean(inner.allSatisfy { contains(outer, $0, type, context) })
    },
    ScalarFunction("pg_array_overlaps", 4) { a, context throws(SQLError) in
      let (type, left, _) = try elements(a, 0, context)
      return .boolean(try elements(a, 2, context).values.contains { contains(left, $0, type, context) })
    },
  ]

  /// A function of an array's dimension; NULL if the array does not have that dimension.
  private static func dimension(
    _ name: String, _ body: @escaping @Sendable (ArrayText.Elements, Int) -> Int
  ) -> ScalarFunction {
    ScalarFunction("pg_array_\(name)", 2) { a, _ throws(SQLError) in
      let array = try a.array(0)
      guard (1...6).contains(a.integer(1)), a.integer(1) <= array.dimensions.count else { return .null }
      return .int(body(array, Int(a.integer(1)) - 1))
    }
  }

  private static let shape: [ScalarFunction] = [
    dimension("length") { $0.dimensions[$1] }, dimension("upper") { $0.upperBound($1) },
    dimension("lower") { $0.lowerBounds[$1] },
    ScalarFunction("pg_array_ndims", 1) { a, _ throws(SQLError) in
      let count = try a.array(0).dimensions.count
      return count == 0 ? .null : .int(count)
    },
    ScalarFunction("pg_array_dims", 1) { a, _ throws(SQLError) in
      let array = try a.array(0)
      return array.dimensions.isEmpty ? .null : .text(array.boundsText)
    },
    ScalarFunction("pg_cardinality", 1) { a, _ throws(SQLError) in .int(try a.array(0).texts.count) },
    ScalarFunction("pg_vector_to_array", 1) { a, _ throws(SQLError) in
      .text(ArrayText.text(ArrayText.parseVector(a.text(0))))
    },
    ScalarFunction("pg_oids_to_int4", 1) { a, _ throws(SQLError) in
      let signed = try a.array(0).mapped { text throws(SQLError) in
        Int64(text).map { String(Int32(truncatingIfNeeded: $0)) }
      }
      return .text(ArrayText.text(signed))
    },
    ScalarFunction("pg_cast_array", 3) { a, context throws(SQLError) in
      .text(ArrayText.text(try convert(a.array(2), a.type(0), a.type(1), context)))
    },
    // (element type, array, modifier, 1 for an explicit cast): the array with elements that fit `varchar(3)` and the like.
    ScalarFunction("pg_modify_array", 4) { a, context throws(SQLError) in
      let type = a.type(0).with(modifier: Int32(truncatingIfNeeded: a.integer(2)))
      let isExplicit = a.integer(3) == 1
      let storing = context.elements
      let fitted = try a.array(1).mapped { text throws(SQLError) in
        if type.category == .string { return try CharacterLength.fit(text, to: type, isExplicit: isExplicit) }
        return TypeOutput.text(try TypeInput.parse(text, as: type, context: storing), as: type, context: storing)
      }
      return .text(ArrayText.text(fitted))
    },
    ScalarFunction("pg_array_get", -1) { a, _ throws(SQLError) in .optional(try element(a, from: 0)) },
    // (element type, array, subscript…): the element as a stored value.
    ScalarFunction("pg_array_subscript", -1) { a, context throws(SQLError) in
      guard let text = try element(a, from: 1) else { return .null }
      return try TypeInput.parse(text, as: a.type(0), context: context.elements)
    },
    ScalarFunction("pg_make_array", -1, isStrict: false) { a, context throws(SQLError) in
      let storing = context.elements
      return .text(ArrayText.text(a.typed().map { TypeOutput.text($0.value, as: $0.type, context: storing) }))
    },
    ScalarFunction("pg_trim_array", 2) { a, _ throws(SQLError) in
      let array = try a.array(0)
      let length = array.dimensions.first ?? 0
      guard (0...Int64(length)).contains(a.integer(1)) else {
        throw SQLError(.arraySubscriptError, "number of elements to trim must be between 0 and \(length)")
      }
      if length == 0 { return .text("{}") }
      let kept = length - Int(a.integer(1))
      return .text(
        ArrayText.text(
          ArrayText.Elements(
            dimensions: [kept] + array.dimensions.dropFirst(),
            texts: Array(array.texts.prefix(array.texts.count / length * kept)))))
    },
  ]

  /// The text of `array[i][j]`; nil outside the bounds.
  private static func element(_ a: SQLiteArguments, from first: Int) throws(SQLError) -> String? {
    let array = try a.array(first)
    guard !array.texts.isEmpty, array.dimensions.count == a.count - first - 1 else { return nil }
    var place = 0
    for (index, length) in array.dimensions.enumerated() {
      let lower = array.lowerBounds[index]
      let subscriptValue = Int(clamping: a.integer(first + index + 1))
      guard subscriptValue >= lower, subscriptValue <= array.upperBound(index) else { return nil }
      place = place * length + subscriptValue - lower
    }
    return array.texts[place]
  }

  /// Gives each element to the cast that a single value would get. That is SQL, so the connection runs it.
  private static func convert(
    _ literal: ArrayText.Elements, _ from: SQLType, _ to: SQLType, _ context: SessionContext
  ) throws(SQLError) -> ArrayText.Elements {
    guard let cast = FunctionCatalog.standard.cast(from: from, to: to), let database = context.connection else {
      throw SQLError(.cannotCoerce, "cannot cast type \(from.displayName) to \(to.displayName)")
    }
    let storing = context.elements
    let statement: SQLiteStatement
    do { statement = try database.prepare("SELECT " + cast.implementation.sql(arguments: ["?1"], types: [from])) } catch
    {
      throw error.sqlError
    }
    return try literal.mapped { text throws(SQLError) in
      let value = try TypeInput.parse(text, as: from, context: storing)
      do throws(SQLiteError) {
        return TypeOutput.text(try statement.all([value])[0][0], as: to, context: storing)
      } catch { throw error.sqlError }
    }
  }

  // MARK: Changes

  private static func text(_ a: SQLiteArguments, _ index: Int, _ context: SessionContext) -> String? {
    TypeOutput.text(a[index + 1], as: a.type(index), context: context.elements)
  }

  /// An array to be extended. NULL counts as empty.
  private static func list(_ a: SQLiteArguments, _ index: Int) throws(SQLError) -> ArrayText.Elements {
    let array = a.isNull(index) ? ArrayText.Elements([]) : try a.array(index)
    if array.dimensions.count > 1 {
      throw SQLError(.dataException, "argument must be empty or one-dimensional array")
    }
    return array
  }

  private static func stored(_ texts: [String?], _ old: ArrayText.Elements) -> StoredValue {
    .text(ArrayText.text(ArrayText.Elements(texts, lowerBound: old.lowerBounds.first ?? 1)))
  }

  private static let changes: [ScalarFunction] = [
    ScalarFunction("pg_array_fill", -1, isStrict: false) { a, context throws(SQLError) in try fill(a, context) },
    ScalarFunction("pg_array_append", 4, isStrict: false) { a, context throws(SQLError) in
      let array = try list(a, 1)
      return stored(array.texts + [text(a, 2, context)], array)
    },
    ScalarFunction("pg_array_prepend", 4, isStrict: false) { a, context throws(SQLError) in
      let array = try list(a, 3)
      return stored([text(a, 0, context)] + array.texts, array)
    },
    ScalarFunction("pg_array_cat", 4, isStrict: false) { a, _ throws(SQLError) in
      if a.isNull(1) { return a[3] }
      if a.isNull(3) { return a[1] }
      return .text(ArrayText.text(try concatenate(a.array(1), a.array(3))))
    },
    ScalarFunction("pg_array_remove", 4, isStrict: false) { a, context throws(SQLError) in
      if a.isNull(1) { return .null }
      let (type, values, literal) = try elements(a, 0, context)
      if literal.dimensions.count > 1 {
        throw SQLError(
          .featureNotSupported, "removing elements from multidimensional arrays is not supported")
      }
      let kept = values.indices.filter { !matches(values[$0], a[3], type, context) }
      return stored(kept.map { literal.texts[$0] }, literal)
    },
    ScalarFunction("pg_array_replace", 6, isStrict: false) { a, context throws(SQLError) in
      if a.isNull(1) { return .null }
      let (type, values, literal) = try elements(a, 0, context)
      let new = text(a, 4, context)
      let texts = values.indices.map { matches(values[$0], a[3], type, context) ? new : literal.texts[$0] }
      return .text(
        ArrayText.text(
          ArrayText.Elements(dimensions: literal.dimensions, lowerBounds: literal.lowerBounds, texts: texts)))
    },
  ]

  /// `array_fill`: (type, value, type, dimensions [, type, lower bounds]).
  private static func fill(_ a: SQLiteArguments, _ context: SessionContext) throws(SQLError) -> StoredValue {
    func numbers(_ index: Int) throws(SQLError) -> [Int] {
      if a.isNull(index) {
        throw SQLError(.nullValueNotAllowed, "dimension array or low bound array cannot be null")
      }
      let array = try a.array(index)
      if array.dimensions.count > 1 { throw SQLError(.arraySubscriptError, "wrong number of array subscripts") }
      return try array.texts.map { text throws(SQLError) in
        guard let text, let number = Int32(text) else {
          throw SQLError(.nullValueNotAllowed, "dimension values cannot be null")
        }
        return Int(number)
      }
    }
    let dimensions = try numbers(3)
    let bounds = a.count > 5 ? try numbers(5) : dimensions.map { _ in 1 }
    guard bounds.count == dimensions.count else {
      throw SQLError(.arraySubscriptError, "wrong number of array subscripts")
    }
    if dimensions.count > 6 {
      throw SQLError(
        .programLimitExceeded,
        "number of array dimensions (\(dimensions.count)) exceeds the maximum allowed (6)")
    }
    var count = dimensions.isEmpty ? 0 : 1
    for length in dimensions {
      count = count.multipliedReportingOverflow(by: length).partialValue
      guard length >= 0, count <= 10_000_000 else {
        throw SQLError(.programLimitExceeded, "array size exceeds the maximum allowed (10000000)")
      }
    }
    let element = a.isNull(1) ? nil : text(a, 0, context)
    try MemoryBudget.current?.require(count * (16 + 2 * (element?.utf8.count ?? 4)))
    return .text(
      ArrayText.text(
        ArrayText.Elements(
          dimensions: dimensions, lowerBounds: bounds, texts: Array(repeating: element, count: count))))
  }

  /// Concatenates arrays with equal inner dimensions. An array with one dimension less counts as an element.
  private static func concatenate(
    _ left: ArrayText.Elements, _ right: ArrayText.Elements
  ) throws(SQLError) -> ArrayText.Elements {
    if left.texts.isEmpty { return right }
    if right.texts.isEmpty { return left }
    let depth = max(left.dimensions.count, right.dimensions.count)
    guard abs(left.dimensions.count - right.dimensions.count) <= 1 else {
      throw SQLError(
        .arraySubscriptError, "cannot concatenate incompatible arrays",
        detail: "Arrays of \(left.dimensions.count) and \(right.dimensions.count) dimensions are not compatible "
          + "for concatenation.")
    }
    func inner(_ values: [Int], _ array: ArrayText.Elements) -> [Int] {
      array.dimensions.count == depth ? Array(values.dropFirst()) : values
    }
    guard inner(left.dimensions, left) == inner(right.dimensions, right),
      inner(left.lowerBounds, left) == inner(right.lowerBounds, right)
    else {
      throw SQLError(
        .arraySubscriptError, "cannot concatenate incompatible arrays",
        detail: "Arrays with differing element dimensions are not compatible for concatenation.")
    }
    func count(_ array: ArrayText.Elements) -> Int { array.dimensions.count == depth ? array.dimensions[0] : 1 }
    let outer = left.dimensions.count == depth ? left : right
    return ArrayText.Elements(
      dimensions: [count(left) + count(right)] + outer.dimensions.dropFirst(), lowerBounds: outer.lowerBounds,
      texts: left.texts + right.texts)
  }

  static func matches(_ left: StoredValue, _ right: StoredValue, _ type: SQLType, _ context: SessionContext) -> Bool {
    left.isNull || right.isNull
      ? left.isNull && right.isNull : ValueOrder.compareByValue(left, right, as: type, in: context.conversion) == 0
  }

  // MARK: Searches

  /// The subscripts of all elements equal to a value.
  private static func positions(_ a: SQLiteArguments, _ context: SessionContext) throws(SQLError) -> [Int] {
    let (type, values, literal) = try elements(a, 0, context)
    if literal.dimensions.count > 1 {
      throw SQLError(
        .featureNotSupported, "searching for elements in multidimensional arrays is not supported")
    }
    let wanted = a[3]
    let first = literal.lowerBounds.first ?? 1
    return values.indices.filter { matches(values[$0], wanted, type, context) }.map { $0 + first }
  }

  private static let searches: [ScalarFunction] = [
    // (type, value, array type, sorted lower bounds): the number of bounds that are not above the value.
    ScalarFunction("pg_width_bucket_array", 4) { a, context throws(SQLError) in
      let (type, bounds, literal) = try elements(a, 2, context)
      if literal.dimensions.count > 1 {
        throw SQLError(.arraySubscriptError, "thresholds must be one-dimensional array")
      }
      if bounds.contains(where: \.isNull) {
        throw SQLError(.nullValueNotAllowed, "thresholds array must not contain NULLs")
      }
      let value = a[1]
      var (low, high) = (0, bounds.count)
      while low < high {
        let middle = (low + high) / 2
        if ValueOrder.compareByValue(value, bounds[middle], as: type) < 0 { high = middle } else { low = middle + 1 }
      }
      return .int(low)
    },
    // (array type, array, element type, element [, type, first subscript to look at])
    ScalarFunction("pg_array_position", -1, isStrict: false) { a, context throws(SQLError) in
      if a.isNull(1) || a.text(1) == "{}" { return .null }
      if a.count > 5, a.isNull(5) { throw SQLError(.nullValueNotAllowed, "initial position must not be null") }
      let start = a.count > 5 ? Int(clamping: a.integer(5)) : .min
      return try positions(a, context).first { $0 >= start }.map { .int($0) } ?? .null
    },
    ScalarFunction("pg_array_positions", 4, isStrict: false) { a, context throws(SQLError) in
      if a.isNull(1) { return .null }
      return .text(ArrayText.text(try positions(a, context).map { String($0) }))
    },
  ]

  private static let texts: [ScalarFunction] = [
    // (array type, array, delimiter type, delimiter [, null text type, null text])
    ScalarFunction("pg_array_to_string", -1, isStrict: false) { a, context throws(SQLError) in
      if a.count < 4 || a.isNull(1) || a.isNull(3) { return .null }
      let null: String? = a.count > 5 && !a.isNull(5) ? a.text(5) : nil
      let (type, values, _) = try elements(a, 0, context)
      let texts = values.compactMap { TypeOutput.text($0, as: type, context: context.conversion) ?? null }
      return .text(texts.joined(separator: a.text(3)))
    },
    ScalarFunction("pg_string_to_array", -1, isStrict: false) { a, _ throws(SQLError) in
      if a.isNull(0) { return .null }
      let text = a.text(0)
      let null: String? = a.count > 2 && !a.isNull(2) ? a.text(2) : nil
      let parts: [String]
      if text.isEmpty {
        parts = []
      } else if a.isNull(1) {
        parts = text.unicodeScalars.map { String($0) }
      } else {
        parts = TextFunctions.split(text, a.text(1))
      }
      return .text(ArrayText.text(parts.map { $0 == null ? nil : $0 }))
    },
  ]
}

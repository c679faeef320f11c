import SQLTypes

/// `string_agg`: the first delimiter is not used.
final class StringAggregate: AggregateState {
  let keepsRows = true
  private var pieces: [(delimiter: String, value: String)] = []
  private var head = 0

  func step(_ arguments: SQLiteArguments) {
    if arguments.isNull(0) { return }
    pieces.append((arguments.isNull(1) ? "" : arguments.text(1), arguments.text(0)))
  }

  func inverse(_ arguments: SQLiteArguments) {
    if !arguments.isNull(0) { head += 1 }
  }

  func value() -> StoredValue {
    guard head < pieces.count else { return .null }
    var result = pieces[head].value
    for piece in pieces[(head + 1)...] { result += piece.delimiter + piece.value }
    return .text(result)
  }
}

/// `string_agg` of bytea.
final class BytesAggregate: AggregateState {
  let keepsRows = true
  private var pieces: [(delimiter: [UInt8], value: [UInt8])] = []
  private var head = 0

  func step(_ arguments: SQLiteArguments) {
    if arguments.isNull(0) { return }
    pieces.append((arguments.isNull(1) ? [] : arguments.blob(1), arguments.blob(0)))
  }

  func inverse(_ arguments: SQLiteArguments) {
    if !arguments.isNull(0) { head += 1 }
  }

  func value() -> StoredValue {
    guard head < pieces.count else { return .null }
    var result = pieces[head].value
    for piece in pieces[(head + 1)...] { result += piece.delimiter + piece.value }
    return .blob(result)
  }
}

/// `array_agg`, `jsonb_agg`. Collects the texts of all values, including NULL.
final class ElementList: AggregateState {
  let keepsRows = true
  private let context: SessionContext
  private let render: (SQLiteArguments, SessionContext) throws(SQLError) -> String?
  private let finish: ([String?]) -> StoredValue
  private var elements: [String?] = []
  private var head = 0

  init(
    _ context: SessionContext,
    render: @escaping (SQLiteArguments, SessionContext) throws(SQLError) -> String?,
    finish: @escaping ([String?]) -> StoredValue
  ) {
    self.context = context
    self.render = render
    self.finish = finish
  }

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    elements.append(arguments.isNull(1) ? nil : try render(arguments, context))
  }

  func inverse(_ arguments: SQLiteArguments) { head += 1 }

  func value() -> StoredValue { head < elements.count ? finish(Array(elements[head...])) : .null }
}

/// `jsonb_object_agg` and `json_object_agg`.
final class ObjectAggregate: AggregateState {
  let keepsRows = true
  private let context: SessionContext
  private let isBinary: Bool
  private let isStrict: Bool
  private let isUnique: Bool
  /// A value is nil if its member is left out.
  private var members: [(key: String, value: String?)] = []
  private var head = 0

  init(_ context: SessionContext, isBinary: Bool, isStrict: Bool, isUnique: Bool) {
    (self.context, self.isBinary, self.isStrict, self.isUnique) = (context, isBinary, isStrict, isUnique)
  }

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(1) { throw SQLError(.invalidParameterValue, "field name must not be null") }
    let key = JSONConversion.keyText(arguments[1], arguments.type(0), context.conversion) ?? ""
    let value =
      isBinary
      ? try JSONConversion.value(arguments[3], arguments.type(2), context.conversion).text
      : try JSONConversion.jsonText(arguments[3], arguments.type(2), context.conversion)
    members.append((key, isStrict && arguments.isNull(3) ? nil : value))
  }

  func inverse(_ arguments: SQLiteArguments) { head += 1 }

  func value() throws(SQLError) -> StoredValue {
    guard head < members.count else { return .null }
    var keys = Set<[UInt8]>()
    if isUnique, let repeated = members[head...].first(where: { !keys.insert(Array($0.key.utf8)).inserted }) {
      throw SQLJSONFunctions.duplicateKey(repeated.key)
    }
    let rest = members[head...].compactMap { key, value in value.map { (key: key, value: $0) } }
    if !isBinary {
      return .text("{ " + rest.map { "\(JSONValue.quoted($0.key)) : \($0.value)" }.joined(separator: ", ") + " }")
    }
    var parsed: [JSONValue.Member] = []
    for member in rest { parsed.append(JSONValue.Member(key: member.key, value: try JSONParser.parse(member.value))) }
    return .text(JSONValue.object(normalizing: parsed).text)
  }
}

/// `array_agg` of arrays: one more dimension.
final class ArrayList: AggregateState {
  let keepsRows = true
  private var arrays: [ArrayText.Elements] = []
  private var head = 0

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(1) { throw SQLError(.nullValueNotAllowed, "cannot accumulate null arrays") }
    let array = try arguments.array(1)
    if array.texts.isEmpty { throw SQLError(.arraySubscriptError, "cannot accumulate empty arrays") }
    if let first = arrays.first, first.dimensions != array.dimensions || first.lowerBounds != array.lowerBounds {
      throw SQLError(.arraySubscriptError, "cannot accumulate arrays of different dimensionality")
    }
    arrays.append(array)
  }

  func inverse(_ arguments: SQLiteArguments) { head += 1 }

  func value() -> StoredValue {
    guard head < arrays.count else { return .null }
    let rest = arrays[head...]
    return .text(
      ArrayText.text(
        ArrayText.Elements(
          dimensions: [rest.count] + arrays[0].dimensions, lowerBounds: [1] + arrays[0].lowerBounds,
          texts: rest.flatMap(\.texts))))
  }
}

/// Assignments to parts of jsonb columns.
extension JSONValue {
  /// The value after `column['a'][1] = value`. Unlike with `jsonb_set`, what is missing of the path is added.
  package func assigning(_ value: JSONValue, at path: ArraySlice<String?>) throws(SQLError) -> JSONValue {
    guard let first = path.first else { return value }
    guard let step = first else {
      throw SQLError(.nullValueNotAllowed, "jsonb subscript in assignment must not be null")
    }
    let position = path.startIndex + 1
    switch self {
    case .object(let members):
      let old = members.first { $0.key == step }?.value ?? Self.container(for: path.dropFirst())
      let new = try old.assigning(value, at: path.dropFirst())
      return .object(normalizing: members + [Member(key: step, value: new)])
    case .array(var elements):
      guard let index = Int32(step).map({ Int($0) }) else {
        throw SQLError(
          .invalidTextRepresentation, "path element at position \(position) is not an integer: \"\(step)\"")
      }
      let place = index < 0 ? elements.count + index : index
      guard place >= 0 else {
        throw SQLError(.invalidParameterValue, "path element at position \(position) is out of range: \(index)")
      }
      guard place < Self.maximumFilled else {
        throw SQLError(
          .programLimitExceeded, "number of jsonb array elements exceeds the maximum allowed (\(Self.maximumFilled))")
      }
      let old = place < elements.count ? elements[place] : Self.container(for: path.dropFirst())
      let new = try old.assigning(value, at: path.dropFirst())
      while elements.count <= place { elements.append(.null) }
      elements[place] = new
      return .array(elements)
    default:
      throw SQLError(
        .invalidParameterValue, "cannot replace existing key",
        detail: "The path assumes key is a composite object, but it is a scalar value.")
    }
  }

  /// Arrays are filled with nulls up to the index.
  private static let maximumFilled = 1 << 24

  /// What the rest of a path needs: an array for an index, an object for a key.
  private static func container(for path: ArraySlice<String?>) -> JSONValue {
    guard let first = path.first else { return .null }
    return first.flatMap { Int32($0) } == nil ? .object([]) : .array([])
  }
}

import SQLTypes

// A `char(n)` is stored without its trailing blanks, which a cast to text drops too. Some functions see them.
extension SQLWriter {
  /// A value that keeps blanks, rewritten so that it never gets them; nil if that is not possible. Indexes have this form.
  func neverPadded(_ value: TypedExpression) -> TypedExpression? {
    guard value.type.keepsBlanks else { return value }
    guard replacements[value] == nil else { return nil }
    switch value {
    case .constant(.text(let text), let type):
      return (try? TypeInput.parse(text, as: type.base, context: .standard)).map { .constant($0, type.base) }
    case .constant: return value
    case .coalesce, .caseWhen, .array:
      var isPossible = true
      let plain = value.mapChildren {
        let child = neverPadded($0)
        if child == nil { isPossible = false }
        return child ?? $0
      }
      return isPossible ? plain : nil
    default: return value.beforeBlanks
    }
  }

  /// The arguments of a function, an operator or an aggregate.
  mutating func arguments(_ values: [TypedExpression], of signature: FunctionSignature) throws(SQLError) -> [SQLText] {
    zip(try list(values), values).map { padded($0, $1.type, for: signature) }
  }

  /// Their types. A padded array is passed as `text[]`, whose elements keep their blanks.
  func types(of values: [TypedExpression], for signature: FunctionSignature) -> [SQLType] {
    values.map(\.type).map {
      $0.oid == SQLType.bpcharArray.oid && $0.modifier != -1 && TrailingBlanks.areSeen(by: signature)
        ? .textArray : $0
    }
  }

  func padded(_ text: SQLText, _ type: SQLType, for signature: FunctionSignature) -> SQLText {
    if type.oid == SQLType.bpcharArray.oid, type.modifier >= 0,
      TrailingBlanks.areSeen(by: signature) || signature.implementation == .inline("pg_out(\(type.oid), $1, -1)")
    {
      return "pg_in(\(type.oid), \(text), \(Int(type.modifier)))"
    }
    guard type.oid == SQLType.bpchar.oid, let length = type.characterLength,
      TrailingBlanks.areSeen(by: signature),
      signature.argumentTypes.contains(where: { $0.oid == type.oid || $0.category == .pseudo })
    else { return text }
    return "pg_rpad(\(text), \(length))"
  }
}

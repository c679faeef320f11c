/// A type that users have defined. Every `SQLType` of it, and of its arrays, refers to it, so that whoever handles its
/// values needs no catalog. A tablet's SQL carries it as an argument of the functions that need it.
package final class UserType: Sendable {
  private let element: TypeEntry
  private let array: TypeEntry
  /// The enum; nil for another kind of type.
  package var enumeration: EnumForm? { element.form as? EnumForm }
  /// The domain; nil for another kind of type.
  package var domain: DomainForm? { element.form as? DomainForm }
  /// The composite type; nil for another kind of type.
  package var composite: CompositeForm? { element.form as? CompositeForm }
  /// The range type; nil for another kind of type.
  package var range: RangeForm? { element.form as? RangeForm }

  /// The multirange type; nil for another kind of type.
  package var multirange: MultirangeForm? { element.form as? MultirangeForm }

  /// The types that it is made of.
  package var parts: [SQLType] { domain.map { [$0.base] } ?? composite?.attributes.map(\.type) ?? [] }

  /// - Parameter displayName: as printed, with its schema if needed.
  package init(
    oid: UInt32, arrayOID: UInt32, name: String, displayName: String, category: TypeCategory, form: any TypeForm
  ) {
    let stored = form.storedType
    element = TypeEntry(
      oid: oid, name: name, displayName: displayName, lengthBytes: category == .enumeration ? 4 : stored.lengthBytes,
      category: category, isPreferred: false, elementOID: 0, arrayOID: arrayOID, form: form)
    array = TypeEntry(
      oid: arrayOID, name: "_" + name, displayName: displayName + "[]", lengthBytes: -1, category: .array,
      isPreferred: false, elementOID: oid, arrayOID: 0)
  }

  /// The type itself.
  package var type: SQLType { SQLType(oid: element.oid, definition: self) }

  /// The type's entry, or that of its arrays.
  func entry(_ oid: UInt32) -> TypeEntry { oid == element.oid ? element : array }

  /// A literal of SQLite's SQL from which `SQLType.init(argument:)` makes the type. It is a blob: neither the planner nor
  /// SQLite looks for anything in it.
  func argument(_ oid: UInt32) -> String {
    // Functions treat a domain's values like those of its base type.
    if let base = domain?.base { return (oid == element.oid ? base : base.arrayType ?? .textArray).argument }
    return "x'\(ByteaText.hexadecimal(Array(description(oid).utf8)))'"
  }

  /// Its oid (or that of its arrays), the parts of its entry, and what its form needs.
  private func description(_ oid: UInt32) -> String {
    var parts: [String?] = [
      String(oid), String(element.oid), String(array.oid), element.name, element.displayName,
      String(element.category.rawValue),
    ]
    if let enumeration { parts += enumeration.labels.flatMap { [$0.name, String($0.position)] } }
    if let range { parts += ["subtype", String(range.subtype.oid)] }
    if let multirange { parts += ["multirange", String(multirange.range.subtype.oid)] }
    if let composite {
      parts += composite.attributes.flatMap { [$0.name, $0.type.argument + "/" + String($0.type.modifier)] }
      // One more part after the pairs. Other records go without it, so that their SQL still matches older indexes.
      if composite.comparesByValue || element.oid == SQLType.record.oid && type.hasPart(where: \.isNumericRange) {
        parts.append("v")
      }
    }
    return ArrayText.text(parts)
  }

  fileprivate static func read(_ bytes: [UInt8]) -> SQLType? {
    guard let parts = try? ArrayText.parse(String(decoding: bytes, as: UTF8.self)).texts.map({ $0 ?? "" }),
      parts.count >= 6, let oid = UInt32(parts[0]), let element = UInt32(parts[1]), let array = UInt32(parts[2]),
      let category = parts[5].first.flatMap(TypeCategory.init)
    else { return nil }
    let pairs = stride(from: 6, to: parts.count - 1, by: 2).map { (name: parts[$0], value: parts[$0 + 1]) }
    var range: RangeForm {
      RangeForm(ofUser: parts[3], subtype: SQLType(oid: pairs.first.flatMap { UInt32($0.value) } ?? 0))
    }
    let form: any TypeForm =
      switch category {
      case .enumeration:
        EnumForm(name: parts[4], labels: pairs.map { EnumForm.Label(name: $0.name, position: Int64($0.value) ?? 0) })
      case .range where pairs.first?.name == "multirange": MultirangeForm(range)
      case .range: range
      default:
        CompositeForm(
          attributes: pairs.map { CompositeForm.Attribute(name: $0.name, type: attribute($0.value)) },
          comparesByValue: !parts.count.isMultiple(of: 2))
      }
    let definition = UserType(
      oid: element, arrayOID: array, name: parts[3], displayName: parts[4], category: category, form: form)
    return SQLType(oid: oid, definition: definition)
  }

  /// A type from `argument/modifier`.
  private static func attribute(_ text: String) -> SQLType {
    let parts = text.split(separator: "/")
    guard parts.count == 2, let modifier = Int32(parts[1]) else { return .text }
    if let oid = UInt32(parts[0]) { return SQLType(oid: oid, modifier: modifier) }
    let bytes = (try? ByteaText.parseHexadecimal(Array(parts[0].dropFirst(2).dropLast().utf8)[...])) ?? []
    return read(bytes)?.with(modifier: modifier) ?? .text
  }
}

extension SQLType {
  /// The type from the bytes of its `argument`; nil if they are none.
  package init?(argument bytes: [UInt8]) {
    guard let type = UserType.read(bytes) else { return nil }
    self = type
  }
}

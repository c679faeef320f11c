import SQLTypes

// The pseudo-types that a call replaces with the types of its arguments (PostgreSQL 15 manual, 38.2.5).
extension SQLType {
  package var isPolymorphic: Bool {
    category == .pseudo && oid != SQLType.any.oid && entry?.name.hasPrefix("any") == true
  }
  package var isCompatibleFamily: Bool { entry?.name.hasPrefix("anycompatible") == true }

  /// Also for multiranges.
  package var isPolymorphicRange: Bool {
    switch oid {
    case 3831, 4537, 4538, 5080: true
    default: false
    }
  }

  /// The type of the bounds of a range or multirange.
  var rangeElement: SQLType? { rangeForm?.subtype }

  /// What this polymorphic range type stands for beside an argument that is a range or multirange.
  func concreteRange(beside argument: SQLType) -> SQLType? {
    guard let name = argument.rangeForm?.name else { return nil }
    if argument.withoutDomain.definition != nil {
      let isMultirange = argument.withoutDomain.definition?.multirange != nil
      return entry?.name.hasSuffix("multirange") == isMultirange ? argument.withoutDomain : nil
    }
    return .named(entry?.name.hasSuffix("multirange") == true ? name.dropLast("range".count) + "multirange" : name)
  }

  private var rangeForm: RangeForm? {
    let form = withoutDomain.entry?.form
    return form as? RangeForm ?? (form as? MultirangeForm)?.range
  }
}

extension TypeResolver {
  /// Whether the other polymorphic arguments fit the bounds of each polymorphic range. A range itself is never converted.
  func rangesAgree(_ declared: [SQLType], _ arguments: [SQLType]) -> Bool {
    let known = zip(declared, arguments).filter { $0.isPolymorphic && $1.oid != SQLType.unknown.oid }
    return known.allSatisfy { range, given in
      guard range.isPolymorphicRange, let element = given.rangeElement else { return true }
      return known.allSatisfy { type, argument in
        guard type.isCompatibleFamily == range.isCompatibleFamily else { return true }
        if type.isPolymorphicRange { return argument.rangeElement == element }
        let found = isArrayPolymorphic(type) ? argument.elementType ?? argument : argument
        return type.isCompatibleFamily ? canCoerce(found, element, .implicit) : found.oid == element.oid
      }
    }
  }
}

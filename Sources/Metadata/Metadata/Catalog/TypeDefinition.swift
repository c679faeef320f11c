import SQLTypes

/// A type that users have defined.
package struct TypeDefinition: Sendable, Hashable {
  package enum Kind: Sendable, Hashable {
    /// In the enum's order.
    case enumeration([EnumForm.Label])
    case domain(Domain)
    case composite([CompositeForm.Attribute])
    /// Since feature level 30.
    case range(subtype: SQLType)
    /// It is created and dropped with its range type. Since feature level 30.
    case multirange(of: SQLType)
  }

  package struct Domain: Sendable, Hashable {
    package var base: SQLType
    package var isNotNull: Bool
    /// SQL text.
    package var defaultExpression: String?
    package var constraints: [DomainForm.Constraint]
    package init(
      base: SQLType, isNotNull: Bool = false, defaultExpression: String? = nil,
      constraints: [DomainForm.Constraint] = []
    ) {
      self.base = base
      self.isNotNull = isNotNull
      self.defaultExpression = defaultExpression
      self.constraints = constraints
    }
  }

  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var ownerID: ObjectID
  /// The type of its arrays.
  package var arrayID: ObjectID
  package var kind: Kind
  /// Incremented by each change: a new definition must follow the one that it is based on.
  package var version: UInt64
  /// See `CompositeForm.comparesByValue`.
  package var comparesByValue = false
  package init(
    id: ObjectID = ObjectID(rawValue: 0), schemaID: ObjectID, name: String, ownerID: ObjectID,
    arrayID: ObjectID = ObjectID(rawValue: 0), kind: Kind, version: UInt64 = 1
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.ownerID = ownerID
    self.arrayID = arrayID
    self.kind = kind
    self.version = version
  }

  /// The word for it in PostgreSQL's messages.
  package var kindName: String { if case .domain = kind { "domain" } else { "type" } }

  /// The feature level from which nodes can read it.
  var featureLevel: UInt32 { isRange ? FeatureLevel.postgreSQL18 : FeatureLevel.definitions }

  /// Also for a multirange.
  package var isRange: Bool { if case .range = kind { true } else { rangeID != nil } }

  /// The range type of a multirange.
  package var rangeID: ObjectID? {
    if case .multirange(let range) = kind { ObjectID(rawValue: range.oid) } else { nil }
  }

  /// The types that its values consist of.
  package var parts: [SQLType] {
    switch kind {
    case .enumeration: []
    case .domain(let domain): [domain.base]
    case .composite(let attributes): attributes.map(\.type)
    case .range(let part), .multirange(let part): [part]
    }
  }
}

/// An extension that CREATE EXTENSION has installed: a name by which functions and types count as wanted.
package struct ExtensionDefinition: Sendable, Hashable {
  package var id: ObjectID
  package var schemaID: ObjectID
  package var name: String
  package var ownerID: ObjectID
  package var version: String
  package init(
    id: ObjectID = ObjectID(rawValue: 0), schemaID: ObjectID, name: String, ownerID: ObjectID, version: String
  ) {
    self.id = id
    self.schemaID = schemaID
    self.name = name
    self.ownerID = ownerID
    self.version = version
  }
}

extension Image {
  /// The first range or multirange of a user among these types, with its counterpart.
  package func userRange(among given: [SQLType]) -> UserRange? {
    for type in given.lazy.map(\.withoutDomain) where type.definition != nil {
      guard let own = types[ObjectID(rawValue: type.oid)], own.isRange else { continue }
      let range = own.rangeID ?? own.id
      return UserRange(
        described(SQLType(oid: range.rawValue)),
        multirange: multirange(of: range).map { described(SQLType(oid: $0.id.rawValue)) })
    }
    return nil
  }

  package func multirange(of range: ObjectID) -> TypeDefinition? { types.values.first { $0.rangeID == range } }
}

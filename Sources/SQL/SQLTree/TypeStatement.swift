/// CREATE and ALTER of types and domains.
package enum TypeStatement: Sendable, Hashable {
  case createEnum(RelationName, labels: [String])
  case createComposite(RelationName, [ColumnDeclaration])
  case createRange(RelationName, subtype: TypeName, multirange: RelationName?)
  /// The declaration has the base type and the constraints.
  case createDomain(RelationName, ColumnDeclaration)
  /// ADD VALUE label BEFORE or AFTER neighbour; nil: at the end.
  case addLabel(RelationName, String, neighbour: String?, isAfter: Bool, ifNotExists: Bool)
  case renameLabel(RelationName, String, to: String)
  case alterDomain(RelationName, DomainChange)
  /// RENAME TO, SET SCHEMA, OWNER TO.
  case alter(RelationName, isDomain: Bool, AlterObjectStatement.Change)
  case alterAttributes(RelationName, [AttributeChange])

  package enum DomainChange: Sendable, Hashable {
    /// nil: DROP DEFAULT.
    case defaultValue(Expression?)
    case notNull(Bool)
    case addConstraint(ConstraintDeclaration)
    case dropConstraint(String, ifExists: Bool)
    case validateConstraint(String)
  }

  /// ALTER TYPE of a composite type.
  package enum AttributeChange: Sendable, Hashable {
    case add(ColumnDeclaration)
    case drop(String, ifExists: Bool)
    case rename(String, to: String)
    case setType(String, TypeName)
  }

  /// The type's name.
  package var name: RelationName {
    switch self {
    case .createEnum(let name, _), .createComposite(let name, _), .createDomain(let name, _),
      .addLabel(let name, _, _, _, _), .renameLabel(let name, _, _), .alterDomain(let name, _), .alter(let name, _, _),
      .alterAttributes(let name, _), .createRange(let name, _, _):
      name
    }
  }

  /// The command's name, which is also its tag.
  package var commandName: String {
    switch self {
    case .createEnum, .createComposite, .createRange: "CREATE TYPE"
    case .createDomain: "CREATE DOMAIN"
    case .alterDomain, .alter(_, isDomain: true, _): "ALTER DOMAIN"
    case .addLabel, .renameLabel, .alter, .alterAttributes: "ALTER TYPE"
    }
  }
}

/// CREATE EXTENSION.
package struct CreateExtensionStatement: Sendable, Hashable {
  package var name: String
  package var ifNotExists: Bool
  /// `schema`, `new_version`, `cascade`.
  package var options: [DefinitionOption]
  package init(name: String, ifNotExists: Bool, options: [DefinitionOption]) {
    self.name = name
    self.ifNotExists = ifNotExists
    self.options = options
  }
}

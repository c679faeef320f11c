/// Statements that define functions, procedures, aggregates, operators, casts, collations and text search configurations.
package enum RoutineStatement: Sendable, Hashable {
  /// `name` or `name(types)`.
  package struct Reference: Sendable, Hashable {
    package var name: QualifiedName
    package var types: [TypeName]?
    /// function, procedure, aggregate, routine, operator, cast, collation or text search configuration.
    package var kind: String

    package init(_ name: QualifiedName, types: [TypeName]?, kind: String) {
      (self.name, self.types, self.kind) = (name, types, kind)
    }
  }

  package struct Parameter: Sendable, Hashable {
    package var name: String
    package var type: TypeName
    /// As in `pg_proc.proargmodes`.
    package var mode: String
    package var standard: Expression?

    package init(name: String, type: TypeName, mode: String, standard: Expression?) {
      (self.name, self.type, self.mode, self.standard) = (name, type, mode, standard)
    }
  }

  package struct Definition: Sendable, Hashable {
    package var reference: Reference
    package var orReplace = false
    package var parameters: [Parameter] = []
    package var result: TypeName?
    package var returnsSet = false
    package var options: [DefinitionOption] = []
    /// SET and RESET.
    package var settings: [Statement] = []
    /// The text from RETURN or BEGIN ATOMIC on.
    package var standardBody: String?

    package init(_ reference: Reference) { self.reference = reference }
  }

  /// The MAPPING clause of ALTER TEXT SEARCH CONFIGURATION.
  package struct MappingChange: Sendable, Hashable {
    /// `replace` has two dictionaries, the old and the new one. Without tokens, it concerns all.
    package enum Action: Sendable, Hashable { case add, alter, replace, drop(ifExists: Bool) }
    package var action: Action
    package var tokens: [String]
    package var dictionaries: [QualifiedName]

    package init(_ action: Action, tokens: [String], dictionaries: [QualifiedName]) {
      (self.action, self.tokens, self.dictionaries) = (action, tokens, dictionaries)
    }
  }

  case create(Definition)
  case alterMapping(Reference, MappingChange)
  /// Besides those of CREATE, the options may be `name`, `schema` and `owner`.
  case alter(Definition)
  case drop([Reference], ifExists: Bool, isCascade: Bool)
  case comment(Reference, String?)

  package var commandName: String {
    switch self {
    case .create(let definition): "CREATE " + definition.reference.kind.uppercased()
    case .alter(let definition): "ALTER " + definition.reference.kind.uppercased()
    case .alterMapping(let reference, _): "ALTER " + reference.kind.uppercased()
    case .drop(let references, _, _): "DROP " + references[0].kind.uppercased()
    case .comment: "COMMENT"
    }
  }
}

/// Statements about the triggers, policies and options of a relation.
package struct AttachmentStatement: Sendable, Hashable {
  package struct Trigger: Sendable, Hashable {
    /// The bits of `pg_trigger.tgtype`.
    package var type: UInt32 = 0
    package var function: QualifiedName = []
    package var arguments: [String] = []
    package var columns: [String] = []
    package var condition = ""
    package var oldTable = ""
    package var newTable = ""
    package var isConstraint = false
    package var isDeferrable = false
    package var isDeferred = false
    package var orReplace = false

    package init() {}
  }

  package struct Rule: Sendable, Hashable {
    /// INSERT, UPDATE or DELETE.
    package var event = ""
    package var condition = ""
    package var isInstead = false
    package var statements: [String] = []
    package var orReplace = false
    /// Whether `eachRowMark` follows DO.
    package var runsForEachRow = false
    /// A comment, so that PostgreSQL can load a dump that has it.
    package static let eachRowMark = "/* kunlog: for each row */"
    package init() {}
  }

  /// `kind` is "trigger", "rule" or "policy".
  package enum Action: Sendable, Hashable {
    case createTrigger(String, Trigger)
    case createRule(String, Rule)
    /// Without a command, it alters one. What is empty stays then.
    case policy(String, command: String?, isPermissive: Bool, roles: [String], condition: String, check: String)
    case drop(kind: String, String, ifExists: Bool)
    case rename(kind: String, String, to: String)
    case comment(kind: String, String, String?)
    /// Of all triggers if there is no name; as `pg_trigger.tgenabled`.
    case firing(String?, String)
    case ruleFiring(String, String)
    /// The part of ENABLE and DISABLE TRIGGER ALL that concerns foreign keys.
    case references(areChecked: Bool)
    case rowSecurity(isForced: Bool, isOn: Bool)
    case viewOptions([DefinitionOption], resets: Bool)
    case viewDefault(column: String, Expression?)
  }

  package var commandName: String
  package var relation: RelationName
  package var actions: [Action]

  package init(_ commandName: String, _ relation: RelationName, _ actions: [Action]) {
    (self.commandName, self.relation, self.actions) = (commandName, relation, actions)
  }
}

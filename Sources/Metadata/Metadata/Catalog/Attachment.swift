/// A trigger, rule, policy, publication, statistics object, property or option of an object, with which it is dropped.
/// Only compute nodes act on it.
package struct Attachment: Sendable, Hashable {
  package enum Content: Sendable, Hashable {
    case trigger(Trigger)
    case policy(Policy)
    case property(Property)
    /// Of a view's `WITH (…)`.
    case option(String)
    case publication(Publication)
    case membership(Publication.Membership)
    case statisticsObject(StatisticsObject)
  }

  /// The groups of attachments that have events of their own, such as `RowSecuritySet` and `RowSecurityDropped`.
  package enum Topic: Sendable {
    case rowSecurity, roleAttribute, inheritance, statistics, publication, publicationMember, property

    var kinds: (set: EventKind, dropped: EventKind) {
      switch self {
      case .rowSecurity: (.rowSecuritySet, .rowSecurityDropped)
      case .roleAttribute: (.roleAttributeSet, .roleAttributeDropped)
      case .inheritance: (.inheritanceSet, .inheritanceDropped)
      case .statistics: (.statisticsSet, .statisticsDropped)
      case .publication: (.publicationSet, .publicationDropped)
      case .publicationMember: (.publicationMemberSet, .publicationMemberDropped)
      case .property: (.propertySet, .propertyDropped)
      }
    }
  }

  /// In a command, 0 asks for a new one; a property or option then takes the place of one with its name.
  package var id = ObjectID(rawValue: 0)
  /// In a command, 0 is the view, role or database that the same request creates.
  package var parentID: ObjectID
  package var name: String
  package var content: Content
  /// Other objects, and columns of the parent, that it needs.
  package var dependencies: [ObjectID] = []
  package var columns: [String] = []
  /// Whether it is recorded as an event of its `topic`. See `written(at:)`.
  package var isTyped = false

  package init(of parentID: ObjectID?, _ property: Property) {
    self.init(of: parentID, name: property.name, .property(property))
    dependencies = property.relative.map { [$0] } ?? []
  }

  package init(of parentID: ObjectID?, name: String, _ content: Content) {
    (self.parentID, self.name, self.content) = (parentID ?? ObjectID(rawValue: 0), name, content)
  }

  package var trigger: Trigger? { if case .trigger(let trigger) = content { trigger } else { nil } }
  package var rule: Trigger? { trigger.flatMap { $0.kind.contains(.rule) ? $0 : nil } }
  package var policy: Policy? { if case .policy(let policy) = content { policy } else { nil } }
  package var property: Property? { if case .property(let value) = content { value } else { nil } }
  package var isStatistics: Bool { topic == .statistics }
  /// Whether it changes only how fast statements run.
  package var isInternal: Bool { isStatistics || globalIndex != nil || statisticsObject != nil }
  package var option: String? { if case .option(let value) = content { value } else { nil } }

  /// Whether SQL creates and drops it by name, unlike a property or an option.
  package var isObject: Bool { property == nil && option == nil }

  package var topic: Topic? {
    switch content {
    case .trigger, .policy, .option, .statisticsObject: nil
    case .publication: .publication
    case .membership: .publicationMember
    case .property(.rowSecurity): .rowSecurity
    case .property(.role): .roleAttribute
    case .property(.inheritance): .inheritance
    case .property(.statistics): .statistics
    case .property: .property
    }
  }

  package var kind: String {
    switch content {
    case .trigger: rule == nil ? "trigger" : "rule"
    case .policy: "policy"
    case .statisticsObject: "statistics object"
    case .property, .option: "option"
    case .publication, .membership: "publication"
    }
  }
}

package struct Trigger: Sendable, Hashable {
  /// The bits of `pg_trigger.tgtype`.
  package struct Kind: OptionSet, Sendable, Hashable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package static let row = Kind(rawValue: 1)
    package static let before = Kind(rawValue: 2)
    package static let insert = Kind(rawValue: 4)
    package static let delete = Kind(rawValue: 8)
    package static let update = Kind(rawValue: 16)
    package static let truncate = Kind(rawValue: 32)
    package static let instead = Kind(rawValue: 64)

    /// Not PostgreSQL's: CREATE RULE has made it. Its `arguments` are its statements. Since feature level 17.
    package static let rule = Kind(rawValue: 128)
    /// A copy of a rule from before feature level 29, which runs once for each row.
    package static let formerRule = Kind(rawValue: 256)

    /// Without the events.
    package var moment: Kind { intersection([.row, .before, .instead, .rule]) }
    package var timing: String { contains(.instead) ? "INSTEAD OF" : contains(.before) ? "BEFORE" : "AFTER" }
    package var level: String { contains(.row) ? "ROW" : "STATEMENT" }
    package var events: [String] {
      [(Kind.insert, "INSERT"), (.delete, "DELETE"), (.update, "UPDATE"), (.truncate, "TRUNCATE")].filter {
        contains($0.0)
      }.map(\.1)
    }
  }

  package var kind: Kind
  package var functionID: ObjectID
  package var arguments: [String] = []
  /// UPDATE OF.
  package var columns: [String] = []
  /// SQL text. This and the names of transition tables may be empty.
  package var condition = ""
  package var oldTable = ""
  package var newTable = ""
  package var isConstraint = false
  package var isDeferrable = false
  package var isDeferred = false
  /// As `pg_trigger.tgenabled`: O (on), D (off), R (for replicas), A (always).
  package var firing = "O"

  /// Trigger functions that are not in the catalog, with PostgreSQL's oids. Since feature level 17.
  package static let builtIns: [String: UInt32] = [
    "tsvector_update_trigger": 3752, "tsvector_update_trigger_column": 3753,
  ]

  package var builtInName: String? { Self.builtIns.first { $0.value == functionID.rawValue }?.key }

  package init(_ kind: Kind, functionID: ObjectID) { (self.kind, self.functionID) = (kind, functionID) }
}

/// A rule of row security.
package struct Policy: Sendable, Hashable {
  /// all, select, insert, update or delete.
  package var command: String
  package var isPermissive: Bool
  /// None: everybody.
  package var roles: [ObjectID] = []
  /// USING and WITH CHECK as SQL texts, or empty.
  package var condition = ""
  package var check = ""

  package init(command: String, isPermissive: Bool) { (self.command, self.isPermissive) = (command, isPermissive) }
}

extension Image {
  package func attachment(_ kind: String, named name: String, of parent: ObjectID) -> Attachment? {
    attachments[parent]?.first { $0.name == name && $0.kind == kind }
  }

  /// A table, or a view as if it were one.
  package func asTable(_ id: ObjectID) -> TableDefinition? { views[id].map(asTable) ?? tables[id] }

  package func asTable(_ view: ViewDefinition) -> TableDefinition {
    TableDefinition(
      id: view.id, schemaID: view.schemaID, name: view.name, ownerID: view.ownerID,
      columns: view.columns.map {
        ColumnDefinition(
          name: $0.name, type: $0.type, defaultExpression: properties(of: view.id).viewDefault(of: $0.name))
      })
  }

  /// A trigger's place among those of MySQL's dialect, which is its argument; nil for one of PostgreSQL's.
  package func mysqlOrder(of attachment: Attachment) -> Double? {
    guard let trigger = attachment.trigger, functions[trigger.functionID]?.isMySQL == true else { return nil }
    return trigger.arguments.first.flatMap { Double($0) } ?? 0
  }

  /// By id.
  package var allAttachments: [Attachment] { attachments.values.flatMap { $0 }.sorted { $0.id < $1.id } }

  /// By id, without statistics.
  package func attachments(where isWanted: (Attachment) -> Bool) -> [Attachment] {
    parentsBeyondStatistics.flatMap { attachments[$0] ?? [] }.filter { !$0.isStatistics && isWanted($0) }
      .sorted { $0.id < $1.id }
  }
}

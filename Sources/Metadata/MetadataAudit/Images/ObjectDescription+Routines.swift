import Metadata

// Functions, types, extensions, triggers and policies.
extension Image {
  /// The object with an id, in the form in which `descriptions` lists it.
  package func description(of kind: ObjectKind, _ id: String) -> ObjectDescription? {
    guard case .object(let object)? = ObjectIdentity(kind, id) else {
      guard kind == .tablet else { return descriptions(kind).first { $0.id == id || kind == .cluster } }
      return UInt64(id).flatMap { tablets[TabletID(rawValue: $0)] }.map(describe)
    }
    return switch kind {
    case .table: tables[object].map(describe)
    case .index: indexes[object].map(describe)
    case .sequence: sequences[object].map(describe)
    case .view: views[object].map(describe)
    case .function: functions[object].map(describe)
    default: descriptions(kind).first { $0.id == id }
    }
  }

  func describe(_ function: FunctionDefinition) -> ObjectDescription {
    ObjectDescription(
      kind: .function, id: "\(function.id)", name: qualified(function.signature, in: function.schemaID),
      fields: [
        .init("name", function.name), .init("owner", roleName(function.ownerID)),
        .init("language", function.traits["language"] ?? "sql"), .init("body", function.body),
      ] + privileges(function.id))
  }

  func describe(_ type: TypeDefinition) -> ObjectDescription {
    let content: ObjectDescription.Field =
      switch type.kind {
      case .enumeration(let labels): .init("labels", labels.map(\.name).joined(separator: ", "))
      case .composite(let attributes):
        .init("attributes", attributes.map { "\($0.name) \($0.type.displayName)" }.joined(separator: ", "))
      case .domain(let domain):
        .init(
          "domain of",
          ([domain.base.displayName] + domain.constraints.map { "check (\($0.expression))" }).joined(separator: " "))
      }
    return ObjectDescription(
      kind: .type, id: "\(type.id)", name: qualified(type.name, in: type.schemaID),
      fields: [.init("name", type.name), .init("owner", roleName(type.ownerID)), content] + privileges(type.id))
  }

  func describe(_ installed: ExtensionDefinition) -> ObjectDescription {
    ObjectDescription(
      kind: .extension, id: "\(installed.id)", name: installed.name, fields: [.init("version", installed.version)])
  }

  /// nil for an option.
  func describe(_ attachment: Attachment) -> ObjectDescription? {
    var fields: [ObjectDescription.Field] = [
      .init("name", attachment.name), .init("table", relationName(attachment.parentID)),
    ]
    switch attachment.content {
    case .option, .property, .publication, .membership: return nil
    case .trigger(let trigger):
      fields += [
        .init(
          "fires",
          "\(trigger.kind.timing) \(trigger.kind.events.joined(separator: " OR ")) FOR EACH \(trigger.kind.level)"),
        .init("when", trigger.condition), .init("function", functions[trigger.functionID]?.signature ?? ""),
        .init("enabled", trigger.firing == "D" ? "no" : "yes"),
      ]
    case .policy(let policy):
      fields += [
        .init("for", policy.command),
        .init("to", policy.roles.isEmpty ? "PUBLIC" : policy.roles.map(roleName).joined(separator: ", ")),
        .init("using", policy.condition), .init("with check", policy.check),
      ]
    }
    return ObjectDescription(
      kind: attachment.trigger == nil ? .policy : .trigger, id: "\(attachment.id)",
      name: "\(relationName(attachment.parentID)).\(attachment.name)", fields: fields)
  }
}

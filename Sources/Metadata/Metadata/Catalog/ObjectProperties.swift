/// The properties and options of one object, and the commands that change them.
package struct ObjectProperties: Sendable {
  fileprivate let objectID: ObjectID?
  fileprivate let attachments: [Attachment]
  fileprivate let featureLevel: UInt32

  /// By name.
  package var all: [Property] { attachments.compactMap(\.property) }

  package func contains(_ property: Property) -> Bool { attachments.contains { $0.property == property } }

  /// When a role's password expires, in microseconds since 2000-01-01.
  package var validUntil: Int64? { first { if case .role(.validUntil(let value)) = $0 { value } else { nil } } }

  /// nil if the table was never analysed.
  package var statistics: TableStatistics? { first { if case .statistics(let value) = $0 { value } else { nil } } }

  /// See `DatabaseLocale`.
  package var collate: String? { first { if case .locale(.collate(let value)) = $0 { value } else { nil } } }

  /// See `DatabaseLocale`.
  package var collationOID: UInt16? { first { if case .locale(.collation(let value)) = $0 { value } else { nil } } }

  /// See `DatabaseLocale`.
  package var characterClasses: String? {
    first { if case .locale(.characterClasses(let value)) = $0 { value } else { nil } }
  }

  package var replicaIdentity: ReplicaIdentity {
    first { if case .replicaIdentity(let value) = $0 { value } else { nil } } ?? .primaryKey
  }

  package var claimedRuns: [ClosedRange<Int64>] {
    first { if case .claimedRuns(let value) = $0 { value } else { nil } } ?? []
  }

  /// By name.
  package var settings: [(name: String, value: String)] {
    all.compactMap { if case .setting(let name, let value) = $0 { (name, value) } else { nil } }
  }

  /// The default of a view's column.
  package func viewDefault(of column: String) -> String? {
    first { if case .viewDefault(column, let expression) = $0 { expression } else { nil } }
  }

  /// nil if a partition fires the inherited trigger as its parent does.
  package func firing(of trigger: ObjectID) -> String? {
    first { if case .triggerFiring(trigger, let firing) = $0 { firing } else { nil } }
  }

  /// A view's `WITH (…)`, by name.
  package var options: [(name: String, value: String)] {
    attachments.filter { !$0.name.hasPrefix(Self.wholeNamePrefix) }.compactMap { part in
      part.option.map { (part.name, $0) }
    }
  }

  /// Begins the options that hold names which MySQL's dialect has truncated.
  package static let wholeNamePrefix = "mysql name of "

  package func option(_ name: String) -> String? { attachments.first { $0.option != nil && $0.name == name }?.option }

  /// The command that sets the property, or removes the one with its name; none if the object is as wanted.
  package func setting(_ property: Property, _ isOn: Bool = true) -> [Command] {
    change(property.name, to: isOn ? Attachment(of: objectID, property) : nil)
  }

  /// The same for an option of a view.
  package func setting(option name: String, to value: String?) -> [Command] {
    change(name, to: value.map { Attachment(of: objectID, name: name, .option($0)) })
  }

  private func change(_ name: String, to wanted: Attachment?) -> [Command] {
    let known = attachments.first { !$0.isObject && $0.name == name }
    guard let wanted else { return known.map { [.attachment(.drop($0.id, parentID: $0.parentID))] } ?? [] }
    return known?.content == wanted.content ? [] : [.attachment(.set(wanted.written(at: featureLevel)))]
  }

  func first<Value>(_ value: (Property) -> Value?) -> Value? {
    for attachment in attachments { if let found = attachment.property.flatMap(value) { return found } }
    return nil
  }
}

extension Image {
  /// - Parameter id: nil for the unlogged table, view, role or database that the same request creates.
  package func properties(of id: ObjectID?) -> ObjectProperties {
    ObjectProperties(objectID: id, attachments: id.flatMap { attachments[$0] } ?? [], featureLevel: featureLevel)
  }
}

import Metadata

/// Gives `AttachmentDropped` the typed form of feature level 29. The old event has only an id, so this remembers what the id meant.
package struct FormerDrops: Sendable {
  private var attachments: [ObjectID: Attachment] = [:]

  package init() {}

  /// For attachments that were set before the first record.
  package mutating func learn(_ image: Image) {
    for attachment in image.attachments.values.joined() { learn(attachment) }
  }

  package mutating func learn(_ record: Record) {
    for case .attachment(.set(let attachment)) in record.events { learn(attachment) }
  }

  private mutating func learn(_ attachment: Attachment) {
    if !attachment.isTyped, attachment.topic != nil { attachments[attachment.id] = attachment }
  }

  /// Whether the record drops an attachment that was not learned.
  package func hasUnknownDrop(_ record: Record) -> Bool {
    record.events.contains { if case .attachment(.drop(let id, _)) = $0 { attachments[id] == nil } else { false } }
  }

  package func typed(_ logged: Record) -> Record {
    var record = logged
    for case (let place, .attachment(.drop(let id, _))) in logged.events.enumerated() {
      if let attachment = attachments[id] {
        record.events[place] = attachment.removal(at: FeatureLevel.typedProperties)
      }
    }
    return record
  }
}

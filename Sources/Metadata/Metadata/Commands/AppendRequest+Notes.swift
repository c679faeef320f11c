extension AppendRequest {
  /// The events of a valid request that only adds notes to existing topics and has no conditions; nil for any other.
  /// No such note depends on an earlier one, so deciding them needs no working copy of the image.
  package func unconditionalNotes(in image: Image, understanding level: UInt32) -> [Event]? {
    guard !commands.isEmpty, preconditions.isEmpty, managerEpoch == nil, loopEpoch == 0, requestID?.isValid != false,
      image.featureLevel <= level
    else { return nil }
    var events: [Event] = []
    for command in commands {
      guard case .recordNote(let topic, let content) = command, content.count <= NoteTopic.maximumContentBytes,
        image.notes[topic] != nil
      else { return nil }
      events.append(.noteRecorded(topic: topic, content: content))
    }
    return events
  }
}

extension RequestID {
  /// Whether the request table can hold it.
  package var isValid: Bool { !client.isEmpty && client.utf8.count <= RequestTable.maximumClientLength && sequence > 0 }
}

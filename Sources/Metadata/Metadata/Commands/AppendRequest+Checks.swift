import SQLTypes

// The most frequent steps of a decision. They are here because `MetadataDecisions` is not optimized.
extension AppendRequest {
  /// The checks that every request must pass, whatever its commands.
  package func validate(in image: Image, understanding level: UInt32) throws(Rejection) {
    if let id = requestID {
      guard !id.client.isEmpty, id.client.utf8.count <= RequestTable.maximumClientLength, id.sequence > 0 else {
        throw Rejection(
          .invalidParameterValue,
          "a request id needs a client of 1 to \(RequestTable.maximumClientLength) bytes and a sequence above 0")
      }
    }
    guard !commands.isEmpty else {
      throw Rejection(.invalidParameterValue, "the request holds no command")
    }
    guard image.featureLevel <= level else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "the cluster is at feature level \(image.featureLevel), this program understands \(level)",
        hint: "Run a newer version of kunlog.")
    }
    guard !FeatureLevel.isBetweenReleases(image.featureLevel) else {
      throw Rejection(.objectNotInPrerequisiteState, FeatureLevel.betweenReleasesText(image.featureLevel))
    }
  }

  /// The events of a request that only adds notes to existing topics and has no conditions; nil for any other.
  /// No such note depends on an earlier one, so deciding them needs no working copy of the image.
  package func independentNotes(in image: Image) throws(Rejection) -> [Event]? {
    guard preconditions.isEmpty, managerEpoch == nil, loopEpoch == 0 else { return nil }
    var events: [Event] = []
    for command in commands {
      guard case .recordNote(let topic, let content) = command, image.notes[topic] != nil else { return nil }
      events.append(try image.note(content, on: topic))
    }
    return events
  }
}

extension Image {
  /// The event that records a note. Throws if the note exceeds a limit.
  package func note(_ content: [UInt8], on topic: String) throws(Rejection) -> Event {
    guard !topic.isEmpty, topic.utf8.count <= NoteTopic.maximumNameBytes else {
      throw Rejection(
        .invalidParameterValue, "a note's topic has 1 to \(NoteTopic.maximumNameBytes) bytes")
    }
    guard content.count <= NoteTopic.maximumContentBytes else {
      throw Rejection(
        .programLimitExceeded,
        "the note has \(content.count) bytes, at most \(NoteTopic.maximumContentBytes) are possible")
    }
    // Topics stay in the image forever.
    guard notes.count < NoteTopic.maximumTopics || notes[topic] != nil else {
      throw Rejection(
        .programLimitExceeded, "there are \(NoteTopic.maximumTopics) topics of notes already",
        hint: "Use one of them; details of a single note belong in its text.")
    }
    return .noteRecorded(topic: topic, content: content)
  }
}

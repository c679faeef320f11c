/// The events that build an image from the empty one, in an order that depends only on the image. Created on demand, so
/// that a large image needs no second copy. Snapshots store the rest separately: index, hash, counters, versions,
/// removed nodes, requests, notes and open operations.
package struct SnapshotEvents: Sendable {
  private var head: [Event]
  private var sections: ArraySlice<EventSection>
  /// Of the current section; those from `next` on remain.
  private var objects: EventSection.Objects = (0, { _ in [] })
  private var next = 0

  package init(_ image: Image) {
    let transition = ImageTransition(from: Image(), to: image)
    (head, sections) = (transition.head, transition.sections[...])
  }

  /// The events of up to `count` further objects, or of all small parts; nil after the last.
  package mutating func take(_ count: Int) -> [Event]? {
    guard head.isEmpty else { return exchange(&head, with: []) }
    while next == objects.count {
      guard let section = sections.popFirst() else { return nil }
      (objects, next) = (section.open(), 0)
    }
    let taken = next..<min(next + count, objects.count)
    next = taken.upperBound
    return taken.flatMap(objects.events)
  }
}

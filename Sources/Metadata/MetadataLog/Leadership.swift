import Metadata

/// A leader's state beyond the committed one: its term, the records in flight, and the image that includes them.
struct Leadership: Sendable {
  /// A proposed record. A class, because it is large and moves through a queue.
  final class InFlight: Sendable {
    let record: Record
    let body: [UInt8]
    init(record: Record, body: [UInt8]) {
      self.record = record
      self.body = body
    }
  }

  let term: UInt64
  /// Committed and in flight: the basis for the next decision. Its tree is not updated.
  private(set) var speculation: Image
  /// Includes the records in flight too.
  private(set) var names: NameHistory
  var replans = ReplanQueue()
  private var inFlight: [InFlight?] = []
  // Committed ones are freed at once, while they are in the processor's cache. Their places are removed together.
  private var first = 0

  /// The feature level that this program supports.
  let understands: UInt32
  let saltSeed: [UInt8]

  init(term: UInt64, _ image: Image, _ names: NameHistory, understands: UInt32, saltSeed: [UInt8]) {
    (self.names, self.saltSeed) = (names, saltSeed)
    self.term = term
    self.understands = understands
    speculation = image
  }

  mutating func append(_ record: Record, body: [UInt8]) {
    names.add(record, before: speculation)
    speculation.applyWithoutTree(record)
    inFlight.append(InFlight(record: record, body: body))
  }

  /// The record in flight that has now been committed; nil if this leader did not propose it next.
  mutating func takeFirst(index: UInt64, term: UInt64) -> InFlight? {
    guard first < inFlight.count, let element = inFlight[first], element.record.index == index,
      element.record.term == term
    else { return nil }
    inFlight[first] = nil
    first += 1
    if first == inFlight.count {
      inFlight.removeAll(keepingCapacity: first <= 4096)
      first = 0
    } else if first >= 256, first * 2 > inFlight.count {
      inFlight.removeFirst(first)
      first = 0
    }
    return element
  }

  /// With nothing in flight, the speculation equals the committed image: let them share memory again.
  mutating func settle(_ image: Image) {
    if first == inFlight.count { speculation = image }
  }
}

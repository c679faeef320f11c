import Metadata

/// Finds, in a stream of records, the events that concern an object named by an operator, or what belongs to it.
package struct ObjectMatcher: Sendable {
  package let reference: ObjectReference
  /// The objects that had the name, in the order found.
  package private(set) var lives: [ObjectIdentity]
  private var register = ObjectRegister()

  /// - Parameter image: the current one, or the one before the first record.
  package init(_ reference: ObjectReference, image: Image) {
    self.reference = reference
    register.add(image)
    lives = register.lives(of: reference).map(\.identity)
  }

  /// The places of the next record's events that concern the object.
  package mutating func take(_ record: Record) -> [Int] {
    register.learn(record)
    if record.events.contains(where: { $0.definedObject?.kind == reference.kind }) {
      lives = register.lives(of: reference).map(\.identity)
    }
    return record.events.indices.filter { !register.lives(among: lives, touchedBy: $0, in: record).isEmpty }
  }

  package var notFound: String { register.notFound(reference) }
}

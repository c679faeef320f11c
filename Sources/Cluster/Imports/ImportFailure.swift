/// Why an import cannot go on.
package struct ImportFailure: Error, CustomStringConvertible {
  package enum Remedy: Sendable, Equatable {
    /// It may pass by itself.
    case retry
    /// An operator must act, and then resume the import.
    case resume
    /// The same, and the snapshot is of no use any more.
    case copyAgain
    /// An operator must have these tables copied again.
    case resync([String])
    /// The cutover is given up before it has begun, and the import goes on.
    case askAgain
  }

  /// The errors of a server that some callers expect.
  enum Cause: Sendable {
    /// A timeout or a deadlock.
    case lock
    case duplicateKey, duplicateObject
    case missingObject, dependentObjects, wrongKindOfObject, denied
  }

  package var description: String
  package var remedy: Remedy
  var cause: Cause?

  package init(_ description: String, _ remedy: Remedy = .resume) {
    (self.description, self.remedy) = (description, remedy)
  }

  func caused(by cause: Cause?) -> ImportFailure {
    var failure = self
    failure.cause = cause
    return failure
  }

  /// Runs the body, and says in its failure what it was about.
  static func about<Value>(_ subject: @autoclosure () -> String, _ body: () throws -> Value) throws -> Value {
    do { return try body() } catch let failure as ImportFailure {
      throw ImportFailure("\(subject()): \(failure)", failure.remedy).caused(by: failure.cause)
    }
  }
}

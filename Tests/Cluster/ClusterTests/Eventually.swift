import Foundation

/// Why a test cannot go on.
struct Failure: Error, CustomStringConvertible {
  var description: String
}

/// Waits until there is a value. An error ends the wait at once; the limit only ends a test that would hang.
func eventually<Value>(
  within seconds: Int = 120, _ what: @autoclosure () -> String, _ value: () throws -> Value?
) throws -> Value {
  let end = ContinuousClock.now + .seconds(seconds)
  while true {
    if let value = try value() { return value }
    guard ContinuousClock.now < end else { throw Failure(description: "not within \(seconds) s: \(what())") }
    Thread.sleep(forTimeInterval: 0.1)
  }
}

/// Waits in the same way until the condition holds.
func waitUntil(_ what: @autoclosure () -> String, _ condition: () throws -> Bool) throws {
  try eventually(what()) { try condition() ? () : nil }
}

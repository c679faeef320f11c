/// Lets a function that may compute for long notice that its statement has been cancelled.
///
/// Unchecked: only the thread that runs `watching` sees an instance.
package final class Interruption: @unchecked Sendable {
  private static let current = TaskLocal<Interruption?>(wrappedValue: nil)
  private static let questionsPerTest = 64

  private let test: () -> Bool
  private var questions = 0
  private var isSeen = false

  private init(_ test: @escaping () -> Bool) { self.test = test }

  /// Whether a loop should give up. It may then return anything, because `watching` drops the result.
  package static var isRequested: Bool {
    guard let current = current.get() else { return false }
    current.questions += 1
    if !current.isSeen, current.questions.isMultiple(of: questionsPerTest) { current.isSeen = current.test() }
    return current.isSeen
  }

  /// Runs the body, whose loops give up once the test is true.
  /// - Throws: 57014 if they have.
  package static func watching<Value>(
    _ test: @escaping () -> Bool, _ body: () throws(SQLError) -> Value
  ) throws(SQLError) -> Value {
    let interruption = Interruption(test)
    let result = current.withValue(interruption) { Result(catching: body) }
    guard !interruption.isSeen else { throw SQLError(.queryCanceled, "canceling statement due to user request") }
    return try result.get()
  }
}

import Metadata
import SQLTypes

/// Finds calls that give another value each time, or have effects. VOLATILE is the default, so routines are judged by their words.
final class UnrepeatableCalls {
  private static let functions: Set = ["nextval", "setval", "random"]
  private static let words = functions.union(["set_config", "insert", "update", "delete", "merge", "execute"])

  private let image: Image

  init(image: Image) { self.image = image }

  /// Whether it is an equality with such a call in an operand.
  func areCompared(by test: TypedExpression) -> Bool {
    guard case .call(let comparison) = test, comparison.signature.name == "=" else { return false }
    return test.contains(intoQueries: false) { part in
      switch part {
      case .nextValue: true
      case .call(let call):
        part.isVolatileRoutine ? include(routine: call.signature.name) : Self.functions.contains(call.signature.name)
      default: false
      }
    }
  }

  private func include(routine name: String) -> Bool {
    var (pending, seen) = (image.functions(named: name), Set<ObjectID>())
    while let function = pending.popLast() {
      // For MySQL's functions, see `ScanCondition`.
      guard !function.isMySQL, seen.insert(function.id).inserted else { continue }
      guard Self.words.isDisjoint(with: SQLWords.all(in: function.body)) else { return true }
      pending += Mentions(function.body, in: image).functions
    }
    return false
  }
}

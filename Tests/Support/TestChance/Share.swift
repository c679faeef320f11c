import Glibc

/// Divides cases that take long among the runs of tools/test.
package enum Share {
  /// nil if all cases run, as with `tools/test --all`.
  package static let number = getenv("KUNLOG_TEST_SHARE").flatMap { Int(String(cString: $0)) }

  /// Every third case, so that three consecutive shares have them all.
  package static func third<Case>(of cases: [Case]) -> [Case] {
    guard let number else { return cases }
    return cases.enumerated().filter { ($0.offset + number).isMultiple(of: min(3, cases.count)) }.map(\.element)
  }
}

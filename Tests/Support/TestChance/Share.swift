import Glibc

/// Divides cases that take long among the runs of tools/test.
package enum Share {
  /// nil if all cases run, as with `tools/test --all`.
  package static let number = getenv("KUNLOG_TEST_SHARE").flatMap { Int(String(cString: $0)) }

  /// Every n-th case, so that n consecutive shares have them all.
  package static func cases<Case>(of all: [Case], oneIn step: Int = 3) -> [Case] {
    guard let number else { return all }
    return all.enumerated().filter { ($0.offset + number).isMultiple(of: min(step, all.count)) }.map(\.element)
  }
}

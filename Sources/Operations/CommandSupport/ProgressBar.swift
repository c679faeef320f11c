import EventLoop
import Glibc

/// A progress bar on standard error, with rate and remaining time. Shows nothing if that is not a terminal.
@LoopActor
package final class ProgressBar {
  private let what: String
  private let isShown: Bool
  private let start = Loop.now
  private var shownAt: UInt64 = 0
  private var isDirty = false

  /// - Parameter what: the counted things, in the plural.
  package init(_ what: String) {
    self.what = what
    isShown = isatty(2) == 1
  }

  /// - Parameters:
  ///   - fraction: the part that is done, 0 to 1.
  ///   - count: the number of things done.
  package func update(fraction: Double, count: Int) {
    guard isShown, Loop.now > shownAt + 100_000_000 else { return }
    shownAt = Loop.now
    isDirty = true
    let seconds = Double(Loop.now - start) / 1_000_000_000
    StandardStream.error.write("\r" + Self.line(what, fraction: fraction, count: count, seconds: seconds) + "\u{1b}[K")
  }

  /// Erases the bar.
  package func finish() {
    if isDirty { StandardStream.error.write("\r\u{1b}[K") }
    isDirty = false
  }

  /// The line to show after the given time.
  nonisolated static func line(_ what: String, fraction: Double, count: Int, seconds: Double) -> String {
    let fraction = min(max(fraction, 0), 1)
    let filled = Int(fraction * 30)
    let bar = String(repeating: "#", count: filled) + String(repeating: "-", count: 30 - filled)
    let rate = seconds > 0 ? Double(count) / seconds : 0
    var line = "[\(bar)] \(Int(fraction * 100))%  \(count) \(what)  \(Int(rate))/s"
    if fraction > 0.001, seconds > 0.5 {
      let left = Int((seconds / fraction - seconds).rounded(.up))
      line += "  \(left / 60):\(left % 60 < 10 ? "0" : "")\(left % 60) left"
    }
    return line
  }
}

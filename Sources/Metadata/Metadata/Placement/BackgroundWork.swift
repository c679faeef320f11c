/// The work that a cluster starts by itself. It is paused in a restored copy, so that the copy keeps the rows of its moment.
///
/// Moves that were under way go on, because one may have stopped the writes to its table.
package enum BackgroundWork {
  /// A setting in the metadata log, which every feature level has.
  package static let pausedName = "background.paused"
  /// For operators.
  package static let kinds = "Scheduled events, continuous views, automatic ANALYZE and automatic balancing"

  package static func isPaused(in image: Image) -> Bool { image.settings[pausedName] != nil }

  package static func pauseNotice(resumedBy command: String = "kunlog cluster resume") -> String {
    "\(kinds) are paused in this restored cluster. To resume them: \(command)"
  }
}

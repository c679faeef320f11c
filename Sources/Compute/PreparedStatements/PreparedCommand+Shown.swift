import EventLoop
import Metadata
import SQLTree

extension PreparedCommand {
  /// Its text for others: at most 1024 characters, and no password.
  package func shown(_ text: String, length: Int = StatementTallies.shownLength) -> String {
    switch tree {
    case .createRole: "CREATE ROLE …"
    case .alterRole: "ALTER ROLE …"
    case .select, .insert, .update, .delete, .merge:
      // MySQL's dialect puts a zero byte and its sql_mode before the text, for the plan cache.
      Self.shortened(
        text.utf8.first == 0 ? String(text.unicodeScalars.drop { $0 != " " }.dropFirst()) : text, to: length)
    default: Self.shortened(PasswordMask.shown(text), to: length)
    }
  }

  /// Longer than what is shown, because generated queries often differ only after a long select list.
  @LoopActor package var talliedText: String { shown(sharedText ?? text, length: 16_384) }

  private static func shortened(_ text: String, to length: Int) -> String {
    text.utf8.count > length ? String(text.unicodeScalars.prefix(length)) : text
  }
}

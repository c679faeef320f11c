import EventLoop
import Metadata
import SQLTree

extension PreparedCommand {
  /// Its text for others: at most 1024 characters, and no password.
  package func shown(_ text: String, length: Int = StatementTallies.shownLength) -> String {
    switch tree {
    case .createRole: "CREATE ROLE …"
    case .alterRole: "ALTER ROLE …"
    case .select, .insert, .update, .delete, .merge: Self.shortened(Self.withoutMode(text), to: length)
    default: Self.shortened(PasswordMask.shown(text), to: length)
    }
  }

  /// Longer than what is shown, because generated queries often differ only after a long select list.
  @LoopActor package var talliedText: String { shown(sharedText ?? text, length: 16_384) }

  /// It may have a password.
  package var wholeText: String { Self.withoutMode(text) }

  /// MySQL's dialect puts a zero byte and its sql_mode before the text, for the plan cache.
  private static func withoutMode(_ text: String) -> String {
    text.utf8.first == 0 ? String(text.unicodeScalars.drop { $0 != " " }.dropFirst()) : text
  }

  private static func shortened(_ text: String, to length: Int) -> String {
    text.utf8.count > length ? String(text.unicodeScalars.prefix(length)) : text
  }
}

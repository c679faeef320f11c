import EventLoop
import Metadata
import SQLTree

extension PreparedCommand {
  /// Its text for others: at most 1024 characters, and no password.
  package func shown(_ text: String, length: Int = StatementTallies.shownLength) -> String {
    switch tree {
    case .createRole: "CREATE ROLE …"
    case .alterRole: "ALTER ROLE …"
    case .select, .insert, .update, .delete, .merge: Self.shortened(Self.asWritten(text), to: length)
    default: Self.shortened(PasswordMask.shown(text), to: length)
    }
  }

  /// Longer than what is shown, because generated queries often differ only after a long select list.
  @LoopActor package var talliedText: String { shown(sharedText ?? text, length: 16_384) }

  /// It may have a password.
  package var wholeText: String { Self.asWritten(text) }

  /// Plans are cached by their text, so a changed tree needs another one, by a digit. No text of PostgreSQL's dialect has a zero byte.
  package static func text(_ text: String, variant: Int) -> String { text + variantMark + String(variant) }

  private static let variantMark = "\n-- \0"

  /// MySQL's dialect puts a zero byte and its sql_mode before the text, for the plan cache.
  private static func asWritten(_ text: String) -> String {
    let isVariant = text.utf8.dropLast().reversed().starts(with: variantMark.utf8.reversed())
    let text = isVariant ? String(Substring(text.utf8.dropLast(variantMark.utf8.count + 1))) : text
    return text.utf8.first == 0 ? String(text.unicodeScalars.drop { $0 != " " }.dropFirst()) : text
  }

  private static func shortened(_ text: String, to length: Int) -> String {
    text.utf8.count > length ? String(text.unicodeScalars.prefix(length)) : text
  }
}

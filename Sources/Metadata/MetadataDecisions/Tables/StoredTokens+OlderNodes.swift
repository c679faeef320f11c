import SQLTypes

/// Below `FeatureLevel.replacedExpressions`, compute nodes cannot send a partition key's new text when they rename a column.
/// The log then tells columns from other names by the tokens around them.
extension StoredTokens {
  /// Words that continue the name of a type: `double precision`, `interval day to second`.
  private static let typeWords = [
    "precision", "varying", "with", "without", "time", "zone", "year", "month", "day", "hour", "minute", "second", "to",
  ]

  func renamingForOlderNodes(_ column: String, to newName: String) -> String {
    replacing { place in
      // Keywords are stored in upper case.
      guard self[place] == column || self[place] == column.quoted(with: "\""), !["(", "."].contains(self[place + 1]),
        ![".", "COLLATE"].contains(self[place - 1]), !isInType(place)
      else { return nil }
      return (1, TextFunctions.quoteIdentifier(newName))
    }
  }

  private func isInType(_ place: Int) -> Bool {
    followsCast(place) || Self.typeWords.contains(self[place]) && (self[place - 1] == ")" || isInType(place - 1))
  }
}

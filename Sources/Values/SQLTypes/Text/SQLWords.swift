/// Finds what a text of SQL may name, without a parser.
package enum SQLWords {
  /// Its names and keywords, and also the words of its strings and comments.
  package static func all(in text: String) -> Set<String> {
    let plain = text.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" && $0 != "$" }
    // A dollar sign can be part of a name, or of the quotes around a string.
    return Set((plain + plain.flatMap { $0.split(separator: "$") } + text.split(separator: "\"")).map(String.init))
  }
}

/// Names and texts as MySQL's SQL has them.
package enum MySQLQuoting {
  package static func name(_ name: String, quote: Unicode.Scalar = "`") -> String {
    name.quoted(with: quote)
  }

  /// A partition is a table with this name.
  package static func table(ofPartition partition: String, in table: String) -> String {
    var head = table
    while !head.isEmpty, head.utf8.count + partition.utf8.count > 62 { head.removeLast() }
    return head + "#" + partition
  }

  package static func text(_ text: String) -> String {
    let escapes: [Unicode.Scalar: String] = ["'": "''", "\\": "\\\\", "\0": "\\0", "\n": "\\n", "\r": "\\r"]
    return "'" + text.unicodeScalars.map { escapes[$0] ?? String($0) }.joined() + "'"
  }
}

/// A token of `SQLScanner` with its text and its place.
struct SQLToken {
  var kind: SQLScanner.Kind
  /// Words are in lower case, names without their quotes. `$1` is a word.
  var text: String
  var start: Int
  var end: Int
  var line: Int
  /// How many parentheses and brackets are around it.
  var depth: Int

  var keyword: String { kind == .word || kind == .sign ? text : "" }
  var isName: Bool { kind == .word || kind == .quotedName }

  static func all(_ bytes: [UInt8], in range: Range<Int>) -> [SQLToken] {
    bytes.withUnsafeBufferPointer { whole in
      let bytes = UnsafeBufferPointer(rebasing: whole[..<range.upperBound])
      var scanner = SQLScanner(bytes, from: range.lowerBound)
      var (tokens, depth, line) = ([SQLToken](), 0, 1)
      while var found = scanner.next() {
        // `1..9` is a range, and `$1.a` a field.
        let isParameter = found.kind == .number && tokens.last?.keyword == "$" && tokens.last?.end == found.start
        if found.kind == .number,
          let dot = (found.start..<found.end - 1).first(where: {
            bytes[$0] == 46 && (isParameter || bytes[$0 + 1] == 46)
          })
        {
          (found.end, scanner) = (dot, SQLScanner(bytes, from: dot))
        }
        let raw = bytes[found.start..<found.end]
        var text = String(
          decoding: found.kind == .word ? raw.map { (65...90).contains($0) ? $0 + 32 : $0 } : Array(raw), as: UTF8.self)
        if found.kind == .quotedName {
          text = String(text.unicodeScalars.dropFirst().dropLast()).replacing("\"\"", with: "\"")
        }
        if let last = tokens.last,
          isParameter
            || (found.kind == .sign && last.end == found.start
              && [":=", "..", "<<", ">>", "=>"].contains(last.keyword + text))
        {
          tokens[tokens.count - 1] = SQLToken(
            kind: isParameter ? .word : .sign, text: last.text + text, start: last.start, end: found.end, line: line,
            depth: depth)
          continue
        }
        line += bytes[(tokens.last?.start ?? range.lowerBound)..<found.start].count { $0 == 10 }
        if found.kind == .sign, text == ")" || text == "]" { depth -= 1 }
        tokens.append(
          SQLToken(kind: found.kind, text: text, start: found.start, end: found.end, line: line, depth: depth))
        if found.kind == .sign, text == "(" || text == "[" { depth += 1 }
      }
      return tokens
    }
  }
}

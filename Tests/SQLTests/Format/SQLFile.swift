import Foundation

/// A file of statements with their answers. README.md in this folder describes the format.
struct SQLFile {
  /// A known difference: Kunlog's answer, where it is not the peer's.
  struct Difference {
    /// The comment that introduces it.
    var heading: String
    /// A layout, or `prepared`; nil: everywhere.
    var condition: String?
    var answer = Answer()
  }

  struct Statement {
    /// Comments, directives and empty lines above it.
    var above: [String] = []
    var line = 0
    /// As it stands in the file.
    var lines: [String] = []
    /// What follows COPY … FROM STDIN, without the end mark.
    var copyLines: [String]?
    var session = "main"
    var user = "abc"
    var staysUnpartitioned = false
    var staysUnwrapped = false
    /// The session's next statement is `\answer`.
    var isExpectedToWait = false
    var answer = Answer()
    var differences: [Difference] = []

    /// As in psql, `\;` joins statements to one message.
    var isJoined: Bool { lines.contains { $0.contains("\\;") } }
    /// `\answer` reads the answer to the session's statement that waited.
    var isLateAnswer: Bool { lines == ["\\answer"] }

    var text: String {
      let text = lines.joined(separator: "\n").replacingOccurrences(of: "\\;", with: ";", options: .literal)
      return text.utf8.last == UInt8(ascii: ";") ? String(decoding: text.utf8.dropLast(), as: UTF8.self) : text
    }

    func difference(in layout: Layout, isPrepared: Bool) -> Difference? {
      differences.last { [nil, layout.rawValue, isPrepared ? "prepared" : nil].contains($0.condition) }
    }
  }

  struct Malformed: Error, CustomStringConvertible {
    var line: Int
    var reason: String
    var description: String { "line \(line): \(reason)" }
  }

  var statements: [Statement] = []
  private var end: [String] = []

  init(_ text: String) throws(Malformed) {
    var next = Statement()
    var isInCopy = false
    let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    for (index, bytes) in lines.dropLast(lines.last?.isEmpty == true ? 1 : 0).enumerated() {
      let line = String(decoding: bytes, as: UTF8.self)
      let last = statements.count - 1
      /// Whether the line can still belong to the last statement.
      let follows = last >= 0 && next.above.isEmpty
      func malformed(_ reason: String) -> Malformed { Malformed(line: index + 1, reason: reason) }
      if isInCopy {
        if line == "\\." { isInCopy = false } else { statements[last].copyLines?.append(line) }
      } else if let answer = line.after("--> ") {
        guard follows, statements[last].differences.isEmpty else { throw malformed("an answer without a statement") }
        statements[last].answer.lines.append(answer)
      } else if let answer = line.after("--< ") {
        guard follows, let place = statements[last].differences.indices.last else {
          throw malformed("Kunlog's own answer needs a line '-- differs: reason' above it")
        }
        statements[last].differences[place].answer.lines.append(answer)
      } else if let rest = line.after("-- differs") {
        let condition = rest.after(" in ").map { String($0.prefix { $0 != ":" }) }
        guard follows, rest.contains(": "), condition.map({ Layout(rawValue: $0) != nil || $0 == "prepared" }) ?? true
        else { throw malformed("expected '-- differs: reason' or '-- differs in LAYOUT: reason' below a statement") }
        statements[last].differences.append(Difference(heading: line, condition: condition))
      } else if line.isEmpty || line.after("--") != nil {
        next.above.append(line)
        if let words = line.after("-- session: ")?.split(separator: " as ").map(String.init), !words.isEmpty {
          (next.session, next.user) = (words[0], words.count > 1 ? words[1] : "abc")
        }
        if line.after("-- unpartitioned: ") != nil { next.staysUnpartitioned = true }
        if line.after("-- unwrapped: ") != nil { next.staysUnwrapped = true }
      } else if line.after(" ") != nil {
        guard follows, statements[last].answer.lines.isEmpty else { throw malformed("continues no statement") }
        statements[last].lines.append(line)
      } else {
        (next.line, next.lines) = (index + 1, [line])
        isInCopy = line.uppercased().after("COPY ")?.contains("FROM STDIN") == true
        if isInCopy { next.copyLines = [] }
        if next.isLateAnswer {
          guard let waiting = statements.lastIndex(where: { $0.session == next.session }) else {
            throw malformed("the session has no statement that could wait")
          }
          statements[waiting].isExpectedToWait = true
        }
        statements.append(next)
        next = Statement(session: next.session, user: next.user)
      }
    }
    if isInCopy { throw Malformed(line: statements[statements.count - 1].line, reason: "COPY's data need a line \\.") }
    end = next.above
  }

  var text: String {
    var lines: [String] = []
    for statement in statements {
      lines += statement.above + statement.lines + (statement.copyLines.map { $0 + ["\\."] } ?? [])
      lines += statement.answer.lines.map { "--> " + $0 }
      for difference in statement.differences {
        lines += [difference.heading] + difference.answer.lines.map { "--< " + $0 }
      }
    }
    return (lines + end).map { $0 + "\n" }.joined()
  }
}

extension String {
  /// What follows the prefix; nil if the bytes do not begin with it.
  func after(_ prefix: String) -> String? {
    utf8.starts(with: prefix.utf8) ? String(decoding: utf8.dropFirst(prefix.utf8.count), as: UTF8.self) : nil
  }
}

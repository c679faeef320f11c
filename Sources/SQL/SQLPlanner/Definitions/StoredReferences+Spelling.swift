import Metadata
import SQLTree
import SQLTypes

// Writes out what a stored text only implies, before a change of the catalog would imply something else.
extension StoredReferences {
  /// The text with casts on the arguments of these functions, so that no new overload fits better.
  package func castingArguments(of functions: [ObjectID]) -> String {
    var edit = TextEdit(statement)
    castArguments(of: functions, &edit)
    return result(of: edit)
  }

  func castArguments(of functions: [ObjectID], _ edit: inout TextEdit) {
    for (location, call) in names.calls where location >= 0 && functions.contains(call.function) {
      let list = edit.tokens(from: edit.name(at: location).upperBound).dropFirst().prefix { $0.depth > 0 }
      let arguments = list.split { $0.depth == 1 && $0.text == "," }
      for (argument, type) in zip(arguments, call.types) where type.category != .pseudo {
        var value = argument.drop { $0.text.lowercased() == "variadic" }
        if ["=>", ":="].contains(value.dropFirst().prefix(2).map(\.text).joined()) { value = value.dropFirst(3) }
        guard let first = value.first, let last = value.last else { continue }
        if value.count > 1 { edit.replace(first.range, with: "(" + first.text) }
        edit.replace(last.range, with: last.text + (value.count > 1 ? ")::" : "::") + DefinitionWriter.name(of: type))
      }
    }
  }

  /// The text with an alias for each output column and FROM item that takes this name from a function or a type.
  package func addingAliases(_ name: String) -> String {
    var edit = TextEdit(statement)
    var ends = names.unnamedTargets.filter { OutputName.name(of: $0.expression) == name }.map {
      lastToken(of: $0, edit)
    }
    for call in names.unnamedSources where call.name.last == name && call.location >= 0 {
      let rest = edit.tokens(from: edit.name(at: call.location).upperBound).dropFirst().drop { $0.depth > 0 }.prefix(3)
      ends.append(rest.map { $0.text.lowercased() } == [")", "with", "ordinality"] ? rest.last : rest.first)
    }
    for case let end? in ends { edit.replace(end.range, with: end.text + " AS " + quoteIdentifier(name)) }
    return result(of: edit)
  }

  /// The parser gives only the start, so this finds the shortest text that has the same tree at the same locations.
  private func lastToken(of target: SelectTarget, _ edit: TextEdit) -> TextEdit.Token? {
    guard target.location >= "SELECT".count else { return nil }
    let head = "SELECT" + String(repeating: " ", count: target.location - "SELECT".count)
    return edit.tokens(from: target.location).prefix { $0.depth >= 0 }.filter { $0.depth == 0 }.first { token in
      let text = head + String(decoding: edit.bytes[target.location..<token.range.upperBound], as: UTF8.self)
      return (try? analyzer.planner.parse(text))?.first?.statement.onlyExpression == target.expression
    }
  }

  private func result(of edit: TextEdit) -> String {
    edit.result(from: isQuery ? 0 : StoredExpression.prefix.utf8.count)
  }
}

import ArgumentParser
import CommandSupport
import EventLoop
import TOMLKit

/// `--config`. The file's options are put in front of the others before the command line is parsed.
struct ConfigurationOption: ParsableArguments {
  @Option(
    name: .long, help: "A TOML file with options: name = value. The command line overrides it.", completion: .file())
  var config: String?
}

/// A table of a TOML file, whose errors name file, line and key.
struct ConfigurationFile {
  private let path: String
  private let lines: [Substring]
  /// The table's name; empty for the whole file.
  private var name = ""
  /// Tables within it are views of its memory.
  private let root: TOMLTable
  private(set) var table: TOMLTable

  init(_ path: String) throws {
    self.path = path
    guard try FileSystem.size(path) <= 1 << 20 else {
      throw CommandFailure(description: "\(path) is larger than 1 MB: it is no configuration.")
    }
    let bytes = try FileSystem.read(path)
    guard let text = String(validating: bytes, as: UTF8.self), !bytes.contains(0) else {
      throw CommandFailure(description: "\(path) is not UTF-8. Save it in that encoding.")
    }
    lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    do { root = try TOMLTable(string: text) } catch let error as TOMLParseError {
      throw CommandFailure(
        description: "\(path):\(error.source.begin.line): \(error.description). Text needs quotes: key = \"text\".")
    }
    table = root
  }

  func failure(_ key: String, _ message: String) -> CommandFailure {
    let bare = lines.map { $0.filter { !$0.isWhitespace && $0 != "\"" } }
    let whole = name.isEmpty ? key : "\(name).\(key)"
    let start = bare.firstIndex { $0.hasPrefix("[\(name)]") } ?? 0
    let line =
      bare[start...].firstIndex { $0.hasPrefix(key + "=") || $0.hasPrefix("[\(whole)]") || $0.hasPrefix("[\(whole).") }
      ?? start
    return CommandFailure(description: "\(path):\(line + 1): \(whole): \(message)")
  }

  func allow(_ keys: [String]) throws {
    guard let key = table.keys.first(where: { !keys.contains($0) }) else { return }
    throw failure(
      key, "there is no such key.\(Spelling.suggestion(key, among: keys)) Allowed: \(keys.joined(separator: ", ")).")
  }

  /// nil if the key is missing.
  func value<Value>(_ key: String, _ expected: String, _ read: (any TOMLValueConvertible) -> Value?) throws -> Value? {
    guard let found = table[key] else { return nil }
    guard let value = read(found) else { throw failure(key, "it must be \(expected).") }
    return value
  }

  /// An empty table if the key is missing.
  func section(_ key: String) throws -> ConfigurationFile {
    var section = self
    section.name = name.isEmpty ? key : "\(name).\(key)"
    section.table = try value(key, "a table: [\(section.name)]") { $0.table } ?? TOMLTable()
    return section
  }

  /// The keys among these options, as words of a command line.
  func arguments(_ options: [CommandDefinition.Parameter]) throws -> [String] {
    func word(_ value: any TOMLValueConvertible) -> String? { value.string ?? value.int.map(String.init) }
    return try options.flatMap { option -> [String] in
      if option.kind == "flag" {
        return try value(option.name, "true or false") { $0.bool } == true ? ["--\(option.name)"] : []
      }
      let words = try value(option.name, "a number, a text or a list of them") { found -> [String]? in
        let values = found.array.map { $0.map(word) } ?? [word(found)]
        return values.contains(nil) ? nil : values.compactMap { $0 }
      }
      return (option.isRepeating ? words : words.map { [$0.joined(separator: ",")] })?.map { "--\(option.name)=\($0)" }
        ?? []
    }
  }

  /// An error of the argument parser, at the line of the key that it names.
  func located(_ error: any Error) -> CommandFailure {
    let message = Kunlog.message(for: error)
    let named = message.split { !$0.isLetter && $0 != "-" }.filter { $0.hasPrefix("--") }.map {
      String($0.dropFirst(2))
    }
    return named.first(where: table.keys.contains).map { failure($0, message) }
      ?? CommandFailure(description: "\(path): \(message)")
  }
}

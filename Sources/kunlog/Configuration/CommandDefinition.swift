import ArgumentParser
import FoundationEssentials

/// A command as the argument parser describes it: the one source of configuration keys, manual pages and suggestions.
struct CommandDefinition: Decodable {
  struct Parameter: Decodable {
    struct Name: Decodable { var name: String }
    /// "option", "flag" or "positional".
    var kind: String
    var preferredName: Name?
    var isRepeating: Bool
    var name: String { preferredName?.name ?? "" }
  }

  var commandName: String
  var defaultSubcommand: String?
  var subcommands: [CommandDefinition]?
  var arguments: [Parameter]?

  init(_ command: any ParsableCommand.Type) throws {
    struct Dump: Decodable { var command: CommandDefinition }
    self = try JSONDecoder().decode(Dump.self, from: Data(command._dumpHelp().utf8)).command
  }

  /// What a configuration file may set.
  var options: [Parameter] {
    (arguments ?? []).filter { $0.kind != "positional" && !["help", "version", "config"].contains($0.name) }
  }

  /// The command that the first words name, and their number.
  static func find(_ words: [String]) -> (command: any ParsableCommand.Type, count: Int) {
    var (command, count): (any ParsableCommand.Type, Int) = (Kunlog.self, 0)
    while count < words.count,
      let next = command.configuration.subcommands.first(where: { $0._commandName == words[count] })
    {
      (command, count) = (next, count + 1)
    }
    return (command, count)
  }
}

enum Spelling {
  /// " Did you mean 'x'?", or nothing if no candidate is near.
  static func suggestion(_ word: String, among candidates: [String]) -> String {
    let nearest = candidates.map { ($0.difference(from: word.lowercased()).count, $0) }.min { $0 < $1 }
    guard let (distance, candidate) = nearest, distance <= max(2, word.count / 3) else { return "" }
    return " Did you mean '\(candidate)'?"
  }
}

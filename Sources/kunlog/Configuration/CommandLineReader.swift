import ArgumentParser

/// Turns the words of a command line into a command.
enum CommandLineReader {
  static func command(_ words: [String]) throws -> any ParsableCommand {
    let (named, count) = CommandDefinition.find(words)
    let names = named.configuration.subcommands.map { $0._commandName }
    if let word = words.dropFirst(count).first, !word.hasPrefix("-"), word != "help", !names.isEmpty {
      do { return try Kunlog.parseAsRoot(words) } catch {
        let path = (["kunlog"] + words[..<count]).joined(separator: " ")
        throw ValidationError(
          "\(path) has no command '\(word)'.\(Spelling.suggestion(word, among: names)) It has: \(names.joined(separator: ", "))."
        )
      }
    }
    guard let path = configuration(in: words), !words.contains("--help") else { return try Kunlog.parseAsRoot(words) }
    let file = try ConfigurationFile(path)
    let options = try CommandDefinition(named.configuration.defaultSubcommand ?? named).options
    // The commands of backups share one file.
    let shared =
      words[0] == BackupCommand._commandName
      ? try CommandDefinition(BackupCommand.self).subcommands?.flatMap(\.options) : nil
    try file.allow(Set((shared ?? options).map(\.name)).sorted())
    let given = Set(words.map { $0.prefix { $0 != "=" } })
    let added = try file.arguments(options.filter { !given.contains("--\($0.name)") })
    do { return try Kunlog.parseAsRoot(Array(words[..<count]) + added + Array(words[count...])) } catch {
      throw file.located(error)
    }
  }

  private static func configuration(in words: [String]) -> String? {
    words.drop { $0 != "--config" }.dropFirst().first
      ?? words.first { $0.hasPrefix("--config=") }.map { String($0.dropFirst(9)) }
  }
}

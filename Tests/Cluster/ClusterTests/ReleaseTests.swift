import Foundation
import Testing

extension FirstLane {
  /// What earlier releases promised to programs and stored on disks; each has a folder under `Releases`, named by its commit:
  /// `commands.txt` and `messages.txt` (one line per command, option, field, method), `data.tar.xz` (a stopped quick start on ports
  /// 5801 and 9101 on; in later releases also its backup), `check.sql` and what it answered. The `load` files made the data.
  @Suite("Earlier releases")
  struct ReleaseTests {
    static let folder = Program.folder + "/Releases"
    static let releases = ["f831f23", "a3b5e6f", "8a7a929"]

    private func lines(_ release: String, _ name: String) throws -> Set<String> {
      let text = try String(contentsOfFile: "\(Self.folder)/\(release)/\(name)", encoding: .utf8)
      return Set(text.split(separator: "\n").map(String.init))
    }

    @Test("Every command and option is still taken", arguments: releases)
    func commands(release: String) throws {
      let result = try Program.run(Program.kunlog, ["--experimental-dump-help"])
      let dump = try JSONDecoder().decode(HelpDump.self, from: Data(result.output.utf8))
      #expect(try lines(release, "commands.txt").subtracting(dump.command.names(below: [])).sorted() == [])
    }

    @Test("Every field, value and method of the protocols is still there", arguments: releases)
    func messages(release: String) throws {
      var found: Set<String> = []
      let root = Program.root + "/proto/kunlog"
      for case let path as String in FileManager.default.enumerator(atPath: root)! where path.hasSuffix(".proto") {
        found.formUnion(ProtocolLines.of(try String(contentsOfFile: "\(root)/\(path)", encoding: .utf8)))
      }
      #expect(try lines(release, "messages.txt").subtracting(found).sorted() == [])
    }

    @Test("A stored cluster opens whole, and answers as it did", arguments: releases)
    func data(release: String) throws {
      try check(try Cluster(archive: "\(Self.folder)/\(release)/data.tar.xz"), release)
    }

    /// The first release had no backups of rows.
    @Test(
      "A stored backup with archived logs is restored, and answers as its cluster did", arguments: releases.dropFirst())
    func backup(release: String) throws {
      try check(try Cluster(backupArchive: "\(Self.folder)/\(release)/data.tar.xz"), release)
    }

    /// Release 11a5c3b ran `load.sql` and `load.mysql` as a program of level 17. After the upgrade, which filled every
    /// `sql.former_…` setting, it ran `write.sql` and `write.mysql`. It also gave the expected answers, from the same backup.
    @Test func `Objects from level 17 keep the functions that their indexes and generated columns were written with`()
      throws
    {
      try check(try Cluster(backupArchive: "\(Self.folder)/upgraded/data.tar.xz"), "upgraded")
    }

    private func check(_ cluster: Cluster, _ release: String) throws {
      let files = "\(Self.folder)/\(release)"
      let answer = try Program.run(
        "/bin/sh",
        [
          "-c",
          "exec psql -X -q -A -h 127.0.0.1 -p \(cluster.ports.postgres) -U abc -f '\(files)/check.sql' postgres 2>&1",
        ],
        environment: ["PGPASSWORD": "abc"])
      let expected = try String(contentsOfFile: "\(files)/expected.txt", encoding: .utf8)
      #expect(answer.output.split(separator: "\n") == expected.split(separator: "\n"))
    }
  }
}

/// What `--experimental-dump-help` prints, as far as it is needed.
private struct HelpDump: Decodable {
  struct Command: Decodable {
    struct Argument: Decodable {
      struct Name: Decodable {
        var kind: String
        var name: String
      }
      var names: [Name]?
    }
    var commandName: String
    var arguments: [Argument]?
    var subcommands: [Command]?

    /// Each command, and each with one of its options, as typed.
    func names(below above: [String]) -> Set<String> {
      let path = (above + [commandName]).joined(separator: " ")
      var found: Set<String> = [path]
      for name in (arguments ?? []).flatMap({ $0.names ?? [] }) {
        found.insert("\(path) \(name.kind == "long" ? "--" : "-")\(name.name)")
      }
      for command in subcommands ?? [] { found.formUnion(command.names(below: above + [commandName])) }
      return found
    }
  }
  var command: Command
}

/// The fields, values and methods of a .proto file, each in a line with whom it belongs to.
private enum ProtocolLines {
  static func of(_ source: String) -> [String] {
    let text = source.replacing(#/\/\/[^\n]*|\/\*(?s:.*?)\*\//#, with: "")
    let package = text.firstMatch(of: #/package\s+([\w.]+)/#)!.1
    var lines: [String] = []
    /// nil: a `oneof`, which fields do not name.
    var blocks: [Substring?] = []
    let token =
      #/
      (?<kind>message|enum|service|oneof)\s+(?<block>\w+)\s*\{ | \}
      | rpc\s+(?<method>\w+)\s*\((?<request>[^)]*)\)\s*returns\s*\((?<response>[^)]*)\)(?:\s*\{\s*\})?
      | (?<type>(?:repeated\s|optional\s)?(?:map<[^>]*>|[\w.]+)\s+)?(?<field>\w+)\s*=\s*(?<number>\d+)[^;{}]*;
      /#
    for match in text.matches(of: token) {
      let owner = ([package] + blocks.compactMap { $0 }).joined(separator: ".")
      if let kind = match.kind, let block = match.block {
        blocks.append(kind == "oneof" ? nil : block)
      } else if let method = match.method, let request = match.request, let response = match.response {
        lines.append("\(owner): rpc \(method)(\(words(request))) returns (\(words(response)))")
      } else if let field = match.field, let number = match.number {
        lines.append("\(owner): \(match.type.map { words($0) + " " } ?? "")\(field) = \(number)")
      } else {
        _ = blocks.popLast()
      }
    }
    return lines
  }

  private static func words(_ text: Substring) -> String {
    text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }
}

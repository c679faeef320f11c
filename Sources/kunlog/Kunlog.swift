import ArgumentParser
import BinaryCoding
import COpenSSL
import CommandSupport
import EventLoop
import Glibc
import Logging
import Metadata
import Monitoring
import SegmentedLog

/// The single executable: a subcommand per role, and the operator's commands.
@main
struct Kunlog: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kunlog", abstract: "A sharded SQL database that records every metadata change in one replicated log.",
    version: BuildInformation.text,
    groupedSubcommands: [
      CommandGroup(name: "To begin", subcommands: [QuickstartCommand.self, ConsoleCommand.self]),
      CommandGroup(
        name: "Operators",
        subcommands: [
          ClusterCommand.self, BackupCommand.self, TopCommand.self, TableCommand.self, ShardCommand.self,
          RebalanceCommand.self, MigrationCommands.self, ImportCommand.self, SlotCommand.self,
          TxnCommand.self, LogCommand.self,
          CertCommand.self,
          AccessCommand.self,
          BenchCommand.self,
        ]),
      CommandGroup(name: "Development", subcommands: [SimulateCommand.self]),
      CommandGroup(
        name: "Roles",
        subcommands: [
          MachineCommand.self, PodCommand.self, MetaCommand.self, StorageCommand.self, ComputeCommand.self,
          ManagerCommand.self,
        ]),
    ])

  static func main() async {
    // Otherwise `exit` frees OpenSSL's locks while other threads still use them.
    OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil)
    // Set before there is another thread: see `SHA256.accelerated`.
    SHA256.accelerated = OpenSSLDigest.sha256
    CRC32C.accelerated = HardwareChecksum.crc32c
    FeatureLevel.current = olderLevel() ?? FeatureLevel.newest
    do {
      var command = try CommandLineReader.command(Array(CommandLine.arguments.dropFirst()))
      // What libraries log is no part of a command's answer.
      if !(command is any RoleCommand || command is PodRun) {
        NodeLog(format: .text, level: .critical, node: []).install()
      }
      if var command = command as? any AsyncParsableCommand { try await command.run() } else { try command.run() }
    } catch let error as ValidationError {
      // The parser has accepted the options, so their list would not help.
      StandardStream.error.write("Error: \(error.message)\n")
      exit(withError: ExitCode.validationFailure)
    } catch {
      exit(withError: error)
    }
  }

  /// For tests of upgrades, undocumented: KUNLOG_FEATURE_LEVEL makes the process behave like a program of that level,
  /// which does not know later events. A number between releases stands for the release before it.
  private static func olderLevel() -> UInt32? {
    guard let text = getenv("KUNLOG_FEATURE_LEVEL"), let level = UInt32(String(cString: text)) else { return nil }
    return FeatureLevel.roundedDown(level)
  }
}

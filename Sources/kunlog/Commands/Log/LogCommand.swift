import ArgumentParser
import EventLoop
import Metadata
import MetadataAudit

/// `kunlog log`: reads the metadata log and adds notes to it.
struct LogCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "log",
    abstract: """
      Read the metadata log (the history of changes to schemas, roles, nodes and table placement), or add a note.
      """,
    subcommands: [
      LogShow.self, LogTail.self, LogBlame.self, LogAt.self, LogDiff.self, LogSchema.self, LogExport.self, LogNote.self,
      LogHeadCommand.self, LogProve.self, LogVerify.self, LogReplayCommand.self, LogStatusCommand.self,
      LogKey.self, LogRestart.self,
    ])
}

/// Gives the cluster all of a source but the rows of its tables. An import and its rehearsal make the same calls.
protocol Definitions {
  /// The definitions that Kunlog cannot parse. This needs no cluster.
  func unsupportedSyntax() throws -> [ImportFinding]
  /// Creates an empty database like the source, and the source's roles.
  func createDatabase(in destination: Destination) throws
  /// - Parameter snapshot: a `Snapshot.name`; empty: the present.
  func define(_ stage: DefinitionStage, snapshot: String, in destination: Destination, writer: any Database) throws
  /// Whether the stage `beforeCut` copies changed grants. Otherwise `PrivilegeComparison` has to find them.
  var copiesGrantsAgain: Bool { get }
  /// Changes with the roles, settings and grants that the stage `beforeCut` copies. It is quick, and the same while writes are stopped.
  func accessVersion() throws -> [String]
  /// - Parameter destination: nil reads the source.
  /// - Parameter isQuick: omits what is slow to read, or looks different, while writes are stopped.
  func details(in destination: Destination?, isQuick: Bool) throws -> Details
  /// Drops what the stage `atCut` has created.
  func undoCut(in destination: Destination) throws
}

/// All but the first may be repeated.
enum DefinitionStage: CaseIterable {
  case beforeRows, afterRows
  /// Catches up on what the source's log does not carry, while the source still takes writes.
  case beforeCut
  case atCut
}

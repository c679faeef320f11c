/// Gives the cluster all of a source but the rows of its tables. An import and its rehearsal make the same calls.
protocol Definitions {
  /// The definitions that Kunlog cannot parse. This needs no cluster.
  func unsupportedSyntax() throws -> [ImportFinding]
  /// Creates an empty database like the source, and the source's roles.
  func createDatabase(in destination: Destination) throws
  /// - Parameter snapshot: a `Snapshot.name`; empty: the present.
  func define(_ stage: DefinitionStage, snapshot: String, in destination: Destination, writer: any Database) throws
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

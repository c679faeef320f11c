import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// Gives large arriving tablets their indexes after their rows, as CREATE INDEX does. Row by row, each entry would change
/// another page of a large index.
@LoopActor
struct ArrivalIndexes {
  /// A smaller tablet is loaded with its indexes, because each build ends with a checkpoint.
  private static let smallestBytes: UInt64 = 16 << 20

  private let id: TabletID
  private let table: TableDefinition
  private let indexes: [IndexDefinition]
  private let generation: UInt64
  private let engine: any StorageEngine

  /// - Parameter creation: of the tablet as the source has it.
  init(_ creation: TabletChange, _ engine: any StorageEngine) throws(MoveFailure) {
    guard case .create(let id, let table, let indexes, let generation) = creation else {
      throw MoveFailure("the snapshot's rows begin without their tablet")
    }
    (self.id, self.table, self.indexes, self.generation, self.engine) = (id, table, indexes, generation, engine)
  }

  /// - Parameter bytes: of the rows of one tablet or piece.
  func creation(forBytes bytes: UInt64) -> TabletChange {
    let isLate = engine.isDurable && bytes >= Self.smallestBytes
    return .create(id, table, indexes: indexes.filter { $0.isRowKey || !isLate }, generation: generation)
  }

  /// Builds those that the tablet lacks.
  func complete(_ tablet: TabletID, by shadows: ShadowKeeper, while mayGoOn: @LoopActor () -> Bool) async throws {
    try await engine.settle([tablet])
    for index in indexes where !index.isRowKey {
      guard let present = engine.tablets[tablet], !present.isLost else {
        throw MoveFailure("this replica has lost tablet \(tablet)")
      }
      // The move reports what the tablet has refused.
      guard present.isUsable, !present.indexes.contains(index.id) else { continue }
      engine.log?("building index \(index.name) of arriving tablet \(tablet)")
      let after = indexes.filter { $0.isRowKey || $0.id == index.id || present.indexes.contains($0.id) }
      switch await shadows.prepare(.createIndex(tablet, table, index), table, indexes: after, while: mayGoOn) {
      case .done: break
      case .disturbed: throw MoveFailure("the build of index \(index.name) was interrupted")
      case .failed(let error):
        let mayPass = [.diskFull, .ioError, .dataCorrupted, .outOfMemory].contains(error.sqlState)
        throw MoveFailure(mayPass ? .transient : .final, "cannot build index \(index.name): \(error.message)")
      }
    }
  }
}

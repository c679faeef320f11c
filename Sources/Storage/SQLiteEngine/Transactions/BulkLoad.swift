import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

/// A plain INSERT of many complete rows. Its parameters are its changes, so it needs no `ChangeRecorder`, whose triggers
/// would double SQLite's work. The changes are applied to the fork as a follower applies them, but with CHECK constraints.
struct BulkLoad: Sendable {
  /// Enough for the inner pages of large indexes.
  private static let cacheBytes = 8 << 20

  private let fragment: ShardFragment

  init?(_ fragment: ShardFragment) {
    guard fragment.parameterRows > 2 * BulkInsert.rowCount, fragment.kind == .insert, fragment.resultColumns == 0,
      fragment.counting == nil, fragment.indexedColumns.isEmpty, fragment.tablets.count == 1,
      fragment.sql.hasSuffix("?\(fragment.parameterColumns))")
    else { return nil }
    self.fragment = fragment
  }

  /// Blocks. Unless it succeeds, the fork is as it was and the loader is spent. nil: the statement must run row by row, which
  /// also finds a row that is refused.
  func run(on loader: TabletConnection, _ file: PageFile, _ session: ShardSession, locksRows: Bool)
    -> Result<ForkWrite, ForkWrite.Failure>?
  {
    loader.setSession(session)
    do throws(EngineFailure) {
      guard let changes = try changes(on: loader).map(LargeBytes.init) else { return nil }
      try loader.setCache(bytes: Self.cacheBytes)
      defer { try? loader.setCache() }
      return try file.trying { () throws(EngineFailure) in
        try loader.inTransaction { () throws(EngineFailure) in
          try apply(changes, on: loader)
          return .success(try ForkWrite(inserts: changes, of: fragment, on: loader, locksRows: locksRows))
        }
      }
    } catch {
      // Without a journal, SQLite's state after a rollback is undefined.
      loader.isSpent = true
      return error.isRefusal ? nil : .failure(ForkWrite.Failure(cause: error, rows: []))
    }
  }

  private func apply(_ changes: LargeBytes, on loader: TabletConnection) throws(EngineFailure) {
    let budget = MemoryBudget(workMemoryBytes: loader.workMemoryBytes)
    MemoryBudget.current = budget
    defer { withExtendedLifetime(budget) { MemoryBudget.current = nil } }
    try ChangeApplier(loader).apply(changes)
  }

  /// Where a column's values come from.
  private enum Source: Equatable {
    case hiddenKey
    case null
    case parameter(TabletColumns.Affinity)
  }

  /// nil unless SQLite would store exactly the parameters.
  private func changes(on loader: TabletConnection) throws(EngineFailure) -> [UInt8]? {
    let columns = try loader.tableColumns()
    var given: [String] = []
    let sources: [Source] = zip(columns.names, columns.affinities).map { name, affinity in
      if name == TabletSchema.hiddenKeyColumn { return .hiddenKey }
      if TabletSchema.isDropped(name) { return .null }
      given.append(name)
      return .parameter(affinity)
    }
    guard fragment.parameters.count <= MemoryBudget.maximumRowBytes, !given.isEmpty,
      given.count == fragment.parameterColumns, fragment.parameterRows <= fragment.parameters.count,
      fragment.sql == TabletColumns.insertText(loader.tablet, given[...])
    else { return nil }
    var lastKey: Int64 = 0
    if sources[0] == .hiddenKey {
      let table = TabletSchema.tableName(loader.tablet)
      lastKey = try loader.integer("SELECT max(\(TabletSchema.hiddenKeyColumn)) FROM \(table)") ?? 0
      guard lastKey < .max - Int64(fragment.parameterRows) else { return nil }
    }
    return fragment.parameters.withUnsafeBytes { changes(from: $0, sources, afterKey: lastKey) }
  }

  private func changes(from values: UnsafeRawBufferPointer, _ sources: [Source], afterKey: Int64) -> [UInt8]? {
    var changes = ChangeFormat.header(columnCount: sources.count)
    let addedBytes = 1 + 9 * (sources.count - fragment.parameterColumns)
    changes.reserveCapacity(changes.count + values.count + fragment.parameterRows * addedBytes)
    var offset = 0
    for row in 1...Int64(fragment.parameterRows) {
      changes.append(ChangeFormat.Kind.insert.rawValue)
      var start = offset
      for source in sources {
        if case .parameter(let affinity) = source {
          guard let length = RowCodec.length(at: offset, in: values), affinity.keepsValue(at: offset, in: values)
          else { return nil }
          offset += length
        } else {
          changes += UnsafeRawBufferPointer(rebasing: values[start..<offset])
          start = offset
          RowCodec.append(source == .null ? .null : .integer(afterKey + row), to: &changes)
        }
      }
      changes += UnsafeRawBufferPointer(rebasing: values[start..<offset])
    }
    return changes
  }
}

extension TabletColumns.Affinity {
  /// Whether a column stores this value of `RowCodec` as it is: sqlite.org/datatype3.html#type_affinity.
  fileprivate func keepsValue(at offset: Int, in bytes: UnsafeRawBufferPointer) -> Bool {
    switch bytes[offset] {
    case 1: return self == .integer || self == .blob
    case 2:
      // NaN becomes NULL, and zero loses its sign.
      let bits = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 1, as: UInt64.self))
      return (self == .real || self == .blob) && !Double(bitPattern: bits).isNaN && bits != 1 << 63
    case 3: return self == .text || self == .blob
    default: return true
    }
  }
}

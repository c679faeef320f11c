import Metadata
import ProtocolStorage
import StorageModel

extension ScanWatch {
  init(wire: Kunlog_Storage_V1_ScanWatch) {
    self = wire == .measured ? .measured(NotedWork()) : wire == .hidden ? .hidden : .counted
  }

  var wire: Kunlog_Storage_V1_ScanWatch {
    switch self {
    case .counted: .counted
    case .hidden: .hidden
    case .measured: .measured
    }
  }
}

extension FragmentWork {
  package init(wire: Kunlog_Storage_V1_FragmentWork, of shard: ShardID) {
    self.init(sql: wire.sql, isWrite: wire.isWrite)
    tablets = wire.tabletIds.map { TabletID(rawValue: $0) }
    (self.shard, runs) = (shard, Int(clamping: wire.runs))
    (nanoseconds, indexedRows) = (Int(clamping: wire.nanoseconds), Int(clamping: wire.indexedRows))
    steps = wire.steps.map { given in
      let tablet = given.tabletID == 0 ? nil : TabletID(rawValue: given.tabletID)
      var (step, rows) = (Step(given.text, isNested: given.isNested, tablet: tablet), Rows())
      (rows.read, rows.kept) = (Int(clamping: given.rows.read), Int(clamping: given.rows.kept))
      rows.firstNanoseconds = Int(clamping: given.rows.firstNanoseconds)
      rows.lastNanoseconds = Int(clamping: given.rows.lastNanoseconds)
      if given.hasRows { step.rows = rows }
      return step
    }
  }

  package var wire: Kunlog_Storage_V1_FragmentWork {
    .with {
      ($0.sql, $0.tabletIds, $0.isWrite) = (sql, tablets.map(\.rawValue), isWrite)
      ($0.runs, $0.nanoseconds, $0.indexedRows) = (UInt64(runs), UInt64(nanoseconds), UInt64(indexedRows))
      $0.steps = steps.map { step in
        .with {
          ($0.text, $0.isNested, $0.tabletID) = (step.text, step.isNested, step.tablet?.rawValue ?? 0)
          guard let rows = step.rows else { return }
          ($0.rows.read, $0.rows.kept) = (UInt64(rows.read), UInt64(rows.kept))
          $0.rows.firstNanoseconds = UInt64(rows.firstNanoseconds)
          $0.rows.lastNanoseconds = UInt64(rows.lastNanoseconds)
        }
      }
    }
  }
}

extension Kunlog_Storage_V1_ScanCounts {
  package init(_ counts: [(kind: ScanKind, count: UInt64)]) {
    self.init()
    self.counts = counts.map { kind, count in
      .with {
        ($0.tabletID, $0.isByRowKey, $0.isWrite) = (kind.tablet.rawValue, kind.path == .rowKey, kind.isWrite)
        if case .index(let id) = kind.path { $0.indexID = id.rawValue }
        $0.count = count
      }
    }
  }

  package var values: [(kind: ScanKind, count: UInt64)] {
    counts.map {
      let path: ScanKind.Path =
        $0.indexID > 0 ? .index(ObjectID(rawValue: $0.indexID)) : $0.isByRowKey ? .rowKey : .table
      return (ScanKind(TabletID(rawValue: $0.tabletID), path, isWrite: $0.isWrite), $0.count)
    }
  }
}

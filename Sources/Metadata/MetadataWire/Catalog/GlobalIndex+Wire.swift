import Metadata
import ProtocolMetadata
import SQLTypes

extension GlobalIndexState {
  var wire: Kunlog_Metadata_V1_GlobalIndex {
    .with {
      ($0.indexID, $0.entryTableID) = (indexID.rawValue, entryTableID?.rawValue ?? 0)
      if let request { $0.request = request.wire }
      $0.phase = .init(rawValue: phase.rawValue) ?? .unspecified
      ($0.readableSince, $0.progress, $0.failure) = (readableSince, progress.wire, failure ?? "")
    }
  }

  init(wire: Kunlog_Metadata_V1_GlobalIndex) throws(WireError) {
    guard let known = GlobalIndex.Phase(rawValue: wire.phase.rawValue) else { throw .unknownEvent }
    self.init(indexID: ObjectID(rawValue: wire.indexID), request: wire.hasRequest ? .init(wire: wire.request) : nil)
    entryTableID = wire.entryTableID == 0 ? nil : ObjectID(rawValue: wire.entryTableID)
    (phase, readableSince, progress) = (known, wire.readableSince, GlobalIndexProgress(wire: wire.progress))
    failure = wire.failure.isEmpty ? nil : wire.failure
  }
}

extension GlobalIndexCommand {
  func wireKind(_ id: ObjectID) -> Kunlog_Metadata_V1_Command.OneOf_Kind {
    var message = Kunlog_Metadata_V1_AdvanceGlobalIndex.with { $0.indexID = id.rawValue }
    switch self {
    case .request(let options):
      return .requestGlobalIndex(.with { ($0.indexID, $0.options) = (id.rawValue, options.wire) })
    case .withdraw: return .requestGlobalIndex(.with { $0.indexID = id.rawValue })
    case .begin: message.begin = true
    case .advance(let table, let progress): (message.entryTableID, message.progress) = (table.rawValue, progress.wire)
    case .complete(let table): (message.entryTableID, message.complete) = (table.rawValue, true)
    case .end(let table): (message.entryTableID, message.end) = (table.rawValue, true)
    case .retire(let table, let failure): (message.entryTableID, message.retire) = (table.rawValue, failure ?? "")
    }
    return .advanceGlobalIndex(message)
  }
}

extension MigrationCommand {
  init(wire: Kunlog_Metadata_V1_RequestGlobalIndex) {
    self = .globalIndex(
      ObjectID(rawValue: wire.indexID), wire.hasOptions ? .request(.init(wire: wire.options)) : .withdraw)
  }

  init(wire: Kunlog_Metadata_V1_AdvanceGlobalIndex) throws(WireError) {
    let table = ObjectID(rawValue: wire.entryTableID)
    let step: GlobalIndexCommand =
      switch wire.step {
      case nil: throw .unknownCommand
      case .begin: .begin
      case .progress(let progress): .advance(entryTableID: table, GlobalIndexProgress(wire: progress))
      case .complete: .complete(entryTableID: table)
      case .end: .end(entryTableID: table)
      case .retire(let failure): .retire(entryTableID: table, failure: failure.isEmpty ? nil : failure)
      }
    self = .globalIndex(ObjectID(rawValue: wire.indexID), step)
  }
}

extension GlobalIndex.Options {
  fileprivate var wire: Kunlog_Metadata_V1_GlobalIndex.Options {
    .with {
      ($0.includesAllColumns, $0.hashesRuns) = (includesAllColumns, hashesRuns)
      $0.includedAttributes = includedAttributes.sorted().map { UInt32(clamping: $0) }
    }
  }

  fileprivate init(wire: Kunlog_Metadata_V1_GlobalIndex.Options) {
    self.init(includesAllColumns: wire.includesAllColumns, hashesRuns: wire.hashesRuns)
    includedAttributes = Set(wire.includedAttributes.map { Int($0) })
  }
}

extension GlobalIndexProgress {
  fileprivate var wire: Kunlog_Metadata_V1_GlobalIndex.Progress {
    .with { ($0.rowCount, $0.tabletID, $0.lastKey) = (rowCount, tabletID.rawValue, lastKey.map(\.wire)) }
  }

  fileprivate init(wire: Kunlog_Metadata_V1_GlobalIndex.Progress) {
    self.init(rowCount: wire.rowCount, lastKey: wire.lastKey.map { StoredValue(wire: $0) })
    tabletID = TabletID(rawValue: wire.tabletID)
  }
}

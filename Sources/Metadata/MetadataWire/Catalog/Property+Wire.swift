import Metadata
import ProtocolMetadata

extension Property {
  var wire: Kunlog_Metadata_V1_Property.OneOf_Value {
    switch self {
    case .rowSecurity(.enabled): .rowSecurity(true)
    case .rowSecurity(.forced): .forcedRowSecurity(true)
    case .role(.bypassesRowSecurity): .bypassesRowSecurity(true)
    case .role(.noInherit): .noInherit(true)
    case .role(.replicates): .replicates(true)
    case .uncheckedReferences: .uncheckedReferences(true)
    case .unlogged: .unlogged(true)
    case .role(.validUntil(let time)): .validUntilMicroseconds(time)
    case .inheritance(.ownCheck(let name)): .ownCheck(name)
    case .unvalidatedCheck(let name): .unvalidatedCheck(name)
    case .locale(.collate(let name)): .lcCollate(name)
    case .locale(.characterClasses(let name)): .lcCtype(name)
    case .locale(.collation(let oid)): .collationOid(UInt32(oid))
    case .inheritance(.parent(let id, let position)):
      .parent(.with { ($0.tableID, $0.position) = (id.rawValue, Int64(position)) })
    case .inheritance(.child(let id, let position)):
      .child(.with { ($0.tableID, $0.position) = (id.rawValue, Int64(position)) })
    case .inheritance(.inheritedColumns(let numbers)):
      .inheritedColumns(.with { $0.attributes = numbers.map(Int64.init) })
    case .statistics(let statistics): .statistics(statistics.wire)
    case .replicaIdentity(.index(let id)): .replicaIdentityIndexID(id.rawValue)
    case .replicaIdentity(let identity): .replicaIdentity(identity.letter)
    case .triggerFiring(let id, let firing): .triggerFiring(.with { ($0.triggerID, $0.firing) = (id.rawValue, firing) })
    case .viewDefault(let column, let expression): .viewDefault(.with { ($0.name, $0.text) = (column, expression) })
    case .setting(let name, let value): .setting(.with { ($0.name, $0.text) = (name, value) })
    case .globalIndex(let state): .globalIndex(state.wire)
    case .notNullName(let number, let name): .notNullName(.with { ($0.attribute, $0.text) = (Int64(number), name) })
    case .virtualColumn(let number): .virtualColumn(Int64(number))
    case .claimedRuns(let ranges):
      .claimedRuns(
        .with {
          $0.spans = ranges.map { range in
            .with { ($0.firstMicroseconds, $0.lastMicroseconds) = (range.lowerBound, range.upperBound) }
          }
        })
    }
  }

  init(wire: Kunlog_Metadata_V1_Property) throws(WireError) {
    self =
      switch wire.value {
      case nil: throw .unknownEvent
      case .rowSecurity(false), .forcedRowSecurity(false), .bypassesRowSecurity(false), .noInherit(false),
        .replicates(false), .uncheckedReferences(false), .unlogged(false):
        throw .malformed("property: it cannot be false; drop it instead")
      case .rowSecurity: .rowSecurity(.enabled)
      case .forcedRowSecurity: .rowSecurity(.forced)
      case .bypassesRowSecurity: .role(.bypassesRowSecurity)
      case .noInherit: .role(.noInherit)
      case .replicates: .role(.replicates)
      case .uncheckedReferences: .uncheckedReferences
      case .unlogged: .unlogged
      case .validUntilMicroseconds(let time): .role(.validUntil(time))
      case .ownCheck(let name): .inheritance(.ownCheck(name))
      case .unvalidatedCheck(let name): .unvalidatedCheck(name)
      case .lcCollate(let name): .locale(.collate(name))
      case .lcCtype(let name): .locale(.characterClasses(name))
      case .collationOid(let oid): .locale(.collation(UInt16(clamping: oid)))
      case .parent(let link): .inheritance(.parent(ObjectID(rawValue: link.tableID), position: Int(link.position)))
      case .child(let link): .inheritance(.child(ObjectID(rawValue: link.tableID), position: Int(link.position)))
      case .inheritedColumns(let columns): .inheritance(.inheritedColumns(columns.attributes.map(Int.init)))
      case .statistics(let statistics): .statistics(TableStatistics(wire: statistics))
      case .replicaIdentityIndexID(let id): .replicaIdentity(.index(ObjectID(rawValue: id)))
      case .replicaIdentity(let letter): .replicaIdentity(ReplicaIdentity(letter: letter))
      case .triggerFiring(let given): .triggerFiring(ObjectID(rawValue: given.triggerID), given.firing)
      case .viewDefault(let given): .viewDefault(column: given.name, expression: given.text)
      case .setting(let given): .setting(name: given.name, value: given.text)
      case .globalIndex(let state): .globalIndex(try GlobalIndexState(wire: state))
      case .notNullName(let given): .notNullName(attribute: Int(given.attribute), given.text)
      case .virtualColumn(let number): .virtualColumn(attribute: Int(number))
      case .claimedRuns(let runs):
        .claimedRuns(runs.spans.map { $0.firstMicroseconds...max($0.firstMicroseconds, $0.lastMicroseconds) })
      }
  }
}

extension TableStatistics {
  fileprivate var wire: Kunlog_Metadata_V1_Property.Statistics {
    .with {
      ($0.rowCount, $0.timeMicroseconds, $0.isAutomatic) = (
        UInt64(clamping: rowCount), Int64(timeMicroseconds), isAutomatic
      )
      $0.columns = columns.map { column in
        .with {
          ($0.name, $0.widthBytes) = (column.name, UInt64(clamping: column.widthBytes))
          ($0.distinctCount, $0.nullCount) = (
            UInt64(clamping: column.distinctCount), UInt64(clamping: column.nullCount)
          )
        }
      }
    }
  }

  fileprivate init(wire: Kunlog_Metadata_V1_Property.Statistics) {
    self.init(
      rowCount: Int(clamping: wire.rowCount), timeMicroseconds: Int(wire.timeMicroseconds),
      isAutomatic: wire.isAutomatic,
      columns: wire.columns.map {
        Column(
          name: $0.name, distinctCount: Int(clamping: $0.distinctCount), nullCount: Int(clamping: $0.nullCount),
          widthBytes: Int(clamping: $0.widthBytes))
      })
  }
}

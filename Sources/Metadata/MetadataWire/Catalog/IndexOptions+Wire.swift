import Metadata
import ProtocolMetadata
import SQLTypes

extension IndexExpression {
  /// Converts to protobuf.
  var wire: Kunlog_Metadata_V1_IndexExpression {
    .with {
      $0.expression = expression
      $0.storageExpression = storageExpression
      $0.type = type.wire
      $0.valueNumber = UInt32(truncatingIfNeeded: valueNumber)
    }
  }

  /// Converts from protobuf.
  init(wire: Kunlog_Metadata_V1_IndexExpression) {
    self.init(
      expression: wire.expression, storageExpression: wire.storageExpression, type: SQLType(wire: wire.type))
    valueNumber = Int(wire.valueNumber)
  }
}

extension IndexOptions {
  /// Converts to protobuf.
  var wire: Kunlog_Metadata_V1_IndexOptions {
    .with {
      $0.method = method == IndexOptions().method ? "" : method
      $0.includedColumns = includedColumns.map(UInt32.init)
      if let condition { $0.condition = condition.wire }
      $0.deferral = Deferral.wire(deferral)
      ($0.typedKeys, $0.extendedKeys) = (hasTypedKeys, hasExtendedKeys)
      $0.defaultCollationOid = UInt32(defaultCollation?.oid ?? 0)
      ($0.nullsAreEqual, $0.exclusion, $0.parameters) = (nullsAreEqual, exclusion, parameters)
    }
  }

  /// Converts from protobuf.
  init(wire: Kunlog_Metadata_V1_IndexOptions) {
    self.init(
      method: nonEmpty(wire.method) ?? IndexOptions().method, includedColumns: wire.includedColumns.map(Int.init),
      condition: wire.hasCondition ? IndexExpression(wire: wire.condition) : nil,
      deferral: Deferral(rawValue: wire.deferral.rawValue))
    (hasTypedKeys, hasExtendedKeys) = (wire.typedKeys, wire.extendedKeys)
    if wire.defaultCollationOid != 0 {
      defaultCollation = TextCollation(oid: UInt16(clamping: wire.defaultCollationOid))
    }
    (nullsAreEqual, exclusion, parameters) = (wire.nullsAreEqual, wire.exclusion, wire.parameters)
  }
}

extension Deferral {
  /// Converts to protobuf.
  static func wire(_ deferral: Deferral?) -> Kunlog_Metadata_V1_Deferral {
    switch deferral {
    case nil: .none
    case .initiallyImmediate: .initiallyImmediate
    case .initiallyDeferred: .initiallyDeferred
    }
  }
}

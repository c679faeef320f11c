import Metadata
import SQLPlanner
import SQLTypes

extension RecordFunction {
  /// `pg_catalog_records`.
  static func values(_ view: CatalogView, _ arguments: [StoredValue]) throws(SQLError) -> StoredValue {
    guard arguments.count == 2, let number = arguments[0].integerValue, all.indices.contains(Int(number)),
      arguments[1] != .null
    else { return .null }
    let function = all[Int(number)]
    let text = arguments[1].textValue ?? ""
    let rows =
      switch function.name {
      case "pg_get_publication_tables": try PostgresCatalog(view).publishedTables(of: text)
      case "pg_partition_tree":
        partitionTree(ObjectID(rawValue: UInt32(clamping: arguments[1].integerValue ?? 0)), view.image)
      case "pg_get_sequence_data":
        [sequenceData(ObjectID(rawValue: UInt32(clamping: arguments[1].integerValue ?? 0)), view)]
      default: try function.rows(try ArrayText.parse(text).texts, view)
      }
    return .text(ArrayText.text(rows.map(RecordText.text)))
  }

  private static func sequenceData(_ id: ObjectID, _ view: CatalogView) -> [String?] {
    guard let sequence = view.image.sequences[id],
      RoleAccess(view.sessionRole, view.image).privileges(on: id, scope: .object, toGrant: false).contains(.select)
    else { return [nil, nil] }
    return [String(sequence.lastReserved ?? sequence.resumesAt), sequence.lastReserved == nil ? "f" : "t"]
  }

  /// Level by level.
  private static func partitionTree(_ id: ObjectID, _ image: Image) -> [[String?]] {
    guard let top = PartitionNode(id, image) else { return [] }
    return sequence(first: [top]) { $0.isEmpty ? nil : $0.flatMap(\.children) }.enumerated().flatMap { level, nodes in
      nodes.map { node -> [String?] in
        [String(node.id.rawValue), node.parentID.map { String($0.rawValue) }, node.isLeaf ? "t" : "f", String(level)]
      }
    }
  }

  private func rows(_ elements: [String?], _ view: CatalogView) throws(SQLError) -> [[String?]] {
    switch name {
    case "aclexplode":
      return try elements.compactMap { $0 }.map { item throws(SQLError) in try AccessList.rows(item, view) }.flatMap {
        $0
      }
    case "pg_options_to_table":
      if elements.contains(nil) {
        throw SQLError(.nullValueNotAllowed, "null array element not allowed in this context")
      }
      return elements.compactMap { $0 }.map { option in
        let parts = option.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        return [String(parts[0]), parts.count > 1 ? String(parts[1]) : nil]
      }
    default: return elements.enumerated().map { [$1, String($0 + 1)] }
    }
  }
}

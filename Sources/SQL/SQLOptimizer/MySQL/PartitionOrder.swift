import Metadata
import SQLTypes

/// MariaDB scans the partitions of a table one after another, in the order of their definition.
enum PartitionOrder {
  private static let functionName = "partition order"

  /// The key that sorts rows by their partitions. nil for hash partitions, which hold other rows than MariaDB's.
  static func key(of id: Int, _ rewriter: Rewriter) -> SortKey? {
    guard case .table(let table) = rewriter.rangeTable[id].source, table.partitioning?.strategy ?? .hash != .hash else {
      return nil
    }
    let (name, columns) = (ExpressionAnalyzer.tableOIDColumn, rewriter.rangeTable[id].columns)
    guard !table.columns.contains(where: { $0.name == name }) else { return nil }
    let index = columns.firstIndex { $0.name == name } ?? columns.count
    if index == columns.count { rewriter.rangeTable.extend(id, with: [.init(name: name, type: .oid)]) }
    let leaves = MySQLTable(table, rewriter.image).orderedPartitions.flatMap { rewriter.image.leaves(of: $0.id) }.map(
      \.id)
    // Each partition gets this text, so the usual case has no list.
    let sql =
      leaves == leaves.sorted() ? "($1)" : "instr(',\(leaves.map { "\($0.rawValue)," }.joined())', ',' || $1 || ',')"
    let signature = FunctionSignature(
      kind: .function, name: functionName, argumentTypes: [.oid], resultType: .int8, implementation: .inline(sql))
    return SortKey(
      ascending: .call(.init(signature: signature, arguments: [.column(relation: id, index: index, .oid)], type: .int8))
    )
  }

  /// Whether it is such a key. It has one value in each tablet, but SQLite would sort all rows by it.
  static func isKey(_ key: SortKey) -> Bool {
    if case .call(let call) = key.expression { call.signature.name == functionName && !call.isRoutine } else { false }
  }
}

import Execution
import Metadata
import MySQLParser
import MySQLValues
import SQLPlan
import SQLTree
import SQLTypes

extension MySQLTableChanges {
  /// Gives each unique key with a `uuid` an index in MariaDB's order, and drops those of former keys. Only speed depends on them.
  func updateUUIDIndexes() async throws(SQLError) {
    let wanted = seen.indexes.compactMap { uuidIndex(for: $0.definition) }
    for index in session.image.indexes(of: table.id) {
      if let option = seen.uuidOrder(of: index), !wanted.contains(where: { $0.option == option }) {
        try await drop(index)
      }
    }
    for (option, index) in wanted
    where !session.image.indexes(of: table.id).contains(where: { seen.uuidOrder(of: $0) == option }) {
      try await create(index, named: "uuid_order", option: option)
    }
  }

  private func uuidIndex(for key: IndexDefinition) -> (option: String, index: CreateIndexStatement)? {
    func isUUID(_ number: Int) -> Bool { seen.declared(number - 1)?.hasUUIDOrder == true }
    guard key.tableID == table.id, key.keyColumns?.contains(where: isUUID) == true else { return nil }
    let parts = key.parts.map { part in
      let name = table.columns[part.column - 1].name
      let order = MySQLDefinition.Written(
        expression: .call("_uuid_key", .column([name], isStar: false, location: -1)), text: "")
      return CreateIndexStatement.Part(
        key: isUUID(part.column) ? .expression(order.stored(as: .bytea)) : .column(name),
        isDescending: part.isDescending)
    }
    let numbers = key.parts.map {
      "\($0.isDescending ? "-" : "")\(table.attributeNumber(ofColumn: $0.column))\(isUUID($0.column) ? "u" : "")"
    }
    return (
      MySQLTable.uuidOrderPrefix + numbers.joined(separator: ","),
      CreateIndexStatement(name: nil, table: name, parts: parts, isUnique: false, ifNotExists: false)
    )
  }
}

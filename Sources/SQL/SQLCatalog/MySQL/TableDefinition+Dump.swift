import Metadata
import SQLTypes

extension TableDefinition {
  /// The index of the column that carries the table's `DumpComment`; nil if the table needs none.
  package func commentedColumn(_ image: Image) -> Int? {
    // A dump omits inherited columns.
    guard image.inheritance.parents(of: id).isEmpty, id.rawValue <= Int32.max else { return nil }
    let seen = MySQLTable(self, image)
    return declaredOrder.last { columns[$0].type == .unsignedBigint || partition == nil && seen.declared($0) != nil }
  }

  /// The type of that column, followed by the comment.
  package func commentedType(_ image: Image) -> String? {
    guard let type = commentedColumn(image).map({ columns[$0].type }) else { return nil }
    var comment = DumpComment()
    comment.options = optionsOfCopy(image).filter { $0.key.hasPrefix(Self.mysqlOptionPrefix) }
    comment.unsignedColumns = declaredColumns.enumerated().filter { $1.type == .unsignedBigint }.map(\.offset)
    comment.columns = declaredColumns.map(\.name)
    let name = type == .mysqlUUID ? SQLType.dumpedUUIDName : SQLType(oid: type.oid, modifier: type.typmod).displayName
    return name + " " + comment.text
  }
}

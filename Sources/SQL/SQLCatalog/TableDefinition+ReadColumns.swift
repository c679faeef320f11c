import Metadata
import SQLTypes
import TabletSQL

extension TableDefinition {
  /// The columns, from 0, that SQLite reads for a stored check or index expression.
  package func columns(readBy storageExpression: String) -> Set<Int> {
    let names = Array(storageExpression.utf8).withUnsafeBufferPointer { bytes in
      var (scanner, names) = (SQLScanner(bytes), Set<[UInt8]>())
      while let token = scanner.next() {
        if token.kind == .quotedName { names.insert(Array(bytes[token.start..<token.end])) }
        if scanner.matches(token, "collate") { _ = scanner.next() }
      }
      return names
    }
    return Set(columns.indices.filter { names.contains(Array(TabletSchema.quoted(columns[$0].name).utf8)) })
  }
}

import Metadata
import SQLTypes

/// A relation of `pg_catalog` or `information_schema`; rows are computed from the image, as stored values.
package struct VirtualRelation: Sendable {
  package struct Column: Sendable, Hashable {
    package var name: String
    package var type: SQLType
    package init(_ name: String, _ type: SQLType) {
      self.name = name
      self.type = type
    }
  }
  /// Where the rows come from.
  package enum Content: Sendable {
    case catalog
    case mysqlCatalog
    /// One row with the state of the sequence that has the relation's oid.
    case sequence
    /// The executor gives them.
    case given
  }
  package var schema: String
  package var name: String
  /// The oid in `pg_class`; below `ObjectID.firstUser`.
  package var oid: UInt32
  package var columns: [Column]
  package var content: Content
  /// Columns by whose values rows are found, by their indexes.
  package var keys: [Int: CatalogKey] = [:]

  package init(schema: String, name: String, oid: UInt32, columns: [Column], content: Content) {
    (self.schema, self.name, self.oid) = (schema, name, oid)
    (self.columns, self.content) = (columns, content)
  }
}

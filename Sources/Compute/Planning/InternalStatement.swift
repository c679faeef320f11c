import KeyConstraints
import SQLTypes

/// A statement that the compute node itself has written. It is a step of the running statement, needs no
/// privileges and meets no policies.
package struct InternalStatement {
  package enum Source {
    /// In PostgreSQL's SQL.
    case text(String)
    case key(KeyStatement)
  }

  package let source: Source
  package let values: [StoredValue]

  package init(_ sql: String, _ values: [StoredValue] = []) { (source, self.values) = (.text(sql), values) }

  package init(_ bound: BoundKeyStatement) { (source, values) = (.key(bound.statement), bound.values) }
}

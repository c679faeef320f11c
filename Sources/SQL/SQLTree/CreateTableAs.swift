/// What happens to a temporary table at the end of each transaction.
package enum OnCommitAction: Sendable, Hashable { case preserveRows, deleteRows, drop }

/// CREATE TABLE … AS and SELECT … INTO.
package struct CreateTableAsStatement: Sendable, Hashable {
  package enum Source: Sendable, Hashable {
    case query(SelectStatement)
    /// A statement made by PREPARE.
    case execute(name: String, parameters: [Expression])
  }
  package var name: RelationName
  package var columnNames: [String] = []
  package var source: Source
  package var ifNotExists = false
  /// False for WITH NO DATA.
  package var isFilled = true
  package var isTemporary = false
  package var isUnlogged = false
  package var onCommit = OnCommitAction.preserveRows
  package var options: [DefinitionOption] = []
  /// CREATE MATERIALIZED VIEW: the text of its query, for the catalog; nil: a table.
  package var viewQuery: String?
  package init(name: RelationName, source: Source) {
    self.name = name
    self.source = source
  }
}

/// `LIKE table INCLUDING …` in CREATE TABLE.
package struct LikeClause: Sendable, Hashable {
  package struct Inclusions: OptionSet, Sendable, Hashable {
    package var rawValue: Int
    package init(rawValue: Int) { self.rawValue = rawValue }
    // The bits of PostgreSQL's TableLikeOption (parsenodes.h).
    package static let comments = Inclusions(rawValue: 1)
    package static let constraints = Inclusions(rawValue: 4)
    package static let defaults = Inclusions(rawValue: 8)
    package static let generated = Inclusions(rawValue: 16)
    package static let identity = Inclusions(rawValue: 32)
    package static let indexes = Inclusions(rawValue: 64)
    package static let statistics = Inclusions(rawValue: 128)
  }
  package var table: RelationName
  package var inclusions: Inclusions
  /// The number of declared columns before it.
  package var place: Int
  package init(table: RelationName, inclusions: Inclusions, place: Int) {
    self.table = table
    self.inclusions = inclusions
    self.place = place
  }
}

/// COMMENT ON.
package struct CommentStatement: Sendable, Hashable {
  package enum Target: Sendable, Hashable {
    /// TABLE, VIEW, INDEX or SEQUENCE, in lower case.
    case relation(RelationName, kind: String)
    case column(RelationName, name: String)
    case constraint(RelationName, name: String)
    case schema(String), database(String), role(String)
    case type(RelationName), installedExtension(String)
    /// Another kind of object, in lower case.
    case other(String, name: String)
  }
  package var target: Target
  /// nil removes the comment.
  package var text: String?
  package init(target: Target, text: String?) {
    self.target = target
    self.text = text
  }
}

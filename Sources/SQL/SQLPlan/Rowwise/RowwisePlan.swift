import Metadata
import SQLTypes

/// A write for which the compute node must see each row, old and new: for triggers, policies, views and MERGE.
package struct RowwisePlan: Sendable {
  /// A query for the rows to change. Its columns: tablet, key, number of the action, old row, new row (not for DELETE), and
  /// what RETURNING needs of other tables.
  package struct Search: Sendable {
    package var query: QueryPlan
    /// nil for a view.
    package var relation: RelationAccess?
    package var keyCount: Int
    package var hasNewRows: Bool
    /// With the names of the columns that it assigns.
    package var actions: [(event: Trigger.Kind, columns: Set<ExactText>)]
    /// A row that is found twice is an error then.
    package var isMerge = false
    /// The rows to lock after the query. It cannot do that itself if an outer join may find none.
    package var rowLocks: RowLocks?
  }

  package enum Source: Sendable {
    case rows(InsertPlan.Source, InsertPlan.AutoIncrement?)
    case search(Search)
  }

  package struct Check: Sendable {
    package enum Moment: Sendable { case old, new, written }
    package var event: Trigger.Kind
    package var moment: Moment
    /// Returns one of the given rows that fails.
    package var query: QueryPlan
    package var error: SQLError
  }

  package enum Returning: Sendable {
    case columns([Int])
    case query(QueryPlan)
  }

  /// The name under which the queries of checks and RETURNING are given rows: the table's columns, `hiddenCount` values of
  /// which the first is the partition's id, then the values of other tables.
  package static let givenName = "written rows"

  /// A view with INSTEAD OF triggers looks like a table here.
  package var table: TableDefinition
  package var isView: Bool
  package var source: Source
  package var hiddenCount: Int
  /// ON CONFLICT DO UPDATE. The values of the proposed row follow the statement's parameters.
  package var conflict: (search: Search, parameterCount: Int)?
  /// These return the rows as they are written.
  package var insertion: InsertPlan?
  /// These take key, old row, new row and a number, and return the written row and the number.
  package var changes: [Trigger.Kind: KeyedModifyPlan] = [:]
  package var checks: [Check] = []
  package var returning: Returning?
  /// How updated rows count; nil: once.
  package var counting: RowCounting?

  package var search: Search? { if case .search(let search) = source { search } else { conflict?.search } }
  package var events: [Trigger.Kind] {
    let inserts = if case .rows = source { true } else { false }
    return [.insert, .update, .delete].filter { event in
      event == .insert && inserts || search?.actions.contains { $0.event == event } == true
    }
  }
}

extension Image {
  /// The triggers of a relation, with the row triggers of the tables of which it is a partition; by name.
  package func triggers(of id: ObjectID) -> [Attachment] {
    let inherited =
      tables[id]?.partition.map { triggers(of: $0.parentID).filter { $0.trigger?.kind.contains(.row) == true } } ?? []
    return ((attachments[id] ?? []).filter { $0.trigger != nil } + inherited).sorted { $0.name < $1.name }
  }
}

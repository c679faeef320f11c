import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// What a statement does with a relation that it names. Plans only record it: each execution checks it against the
/// privileges of that moment.
package struct RequiredAccess: Sendable, Hashable {
  package var relation: ObjectID
  /// The owner of the view through which it is used; nil: the session's role.
  package var viewOwner: ObjectID?
  package var privileges: Privileges
  /// By attribute number. These are enough without the privileges on the whole relation.
  package var columns: [Int: Privileges] = [:]

  package init(relation: ObjectID, viewOwner: ObjectID? = nil, privileges: Privileges) {
    (self.relation, self.viewOwner, self.privileges) = (relation, viewOwner, privileges)
  }

  /// Whether rows change. FOR UPDATE needs the privilege to update too, but names no column.
  package var isWrite: Bool {
    privileges.contains(.insert) || privileges.contains(.delete) || columns.values.contains { $0.contains(.update) }
  }

  /// Whether privileges on columns allow it.
  package func isMetByColumns(for role: ObjectID, _ image: Image) -> Bool {
    image.privileges(of: role, onAnyColumnOf: relation).contains(privileges)
      && columns.allSatisfy { image.privileges(of: role, on: relation, scope: .column(attribute: $0)).contains($1) }
  }
}

extension RequiredAccess {
  /// Whether the statement assigns to the column with this attribute number.
  package func updates(attribute: Int) -> Bool { columns[attribute]?.contains(.update) == true }

  package func reads(attribute: Int) -> Bool { columns[attribute]?.contains(.select) == true }
}

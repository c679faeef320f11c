import SQLTypes

/// The errors for names that are missing or taken.
extension SQLError {
  package static func missingSchema(_ name: String) -> SQLError {
    SQLError(.invalidSchemaName, "schema \"\(name)\" does not exist").about(name)
  }

  package static func missingRelation(_ name: String) -> SQLError {
    SQLError(.undefinedTable, "relation \"\(name)\" does not exist").about(name)
  }

  package static func missingColumn(_ name: String, of relation: String? = nil) -> SQLError {
    let owner = relation.map { " of relation \"\($0)\"" } ?? ""
    return SQLError(.undefinedColumn, "column \"\(name)\"\(owner) does not exist").about(name)
  }

  package static func missingRole(_ name: String) -> SQLError {
    SQLError(.undefinedObject, "role \"\(name)\" does not exist").caused(by: .roleName)
  }

  package static func existingRelation(_ name: String) -> SQLError {
    SQLError(.duplicateTable, "relation \"\(name)\" already exists").about(name)
  }
}

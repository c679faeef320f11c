import SQLTypes

/// Fixed OIDs of PostgreSQL.
package enum WellKnown {
  /// The bootstrap superuser.
  package static let firstRole = ObjectID(rawValue: 10)
  package static let catalogSchema = ObjectID(rawValue: 11)
  package static let publicSchema = ObjectID(rawValue: 2200)
  /// Not fixed by PostgreSQL, but below the users' OIDs in each cluster created by initdb.
  package static let informationSchema = ObjectID(rawValue: 13000)
  /// The database `postgres` of PostgreSQL 15.
  package static let firstDatabase = ObjectID(rawValue: 5)
  /// Installers connect to it to create roles and databases. It is in no image, so it stays empty.
  package static let template = DatabaseDefinition(id: ObjectID(rawValue: 1), name: "template1", ownerID: firstRole)
}

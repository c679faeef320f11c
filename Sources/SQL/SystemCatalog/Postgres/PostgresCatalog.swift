import SQLPlanner
import SQLTypes

/// The rows of `pg_catalog`, with the oids, names and columns of PostgreSQL 15.
struct PostgresCatalog: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }
}

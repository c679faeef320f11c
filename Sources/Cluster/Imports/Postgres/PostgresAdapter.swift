import Metadata

/// A PostgreSQL database becomes a database of the cluster.
struct PostgresAdapter: Adapter {
  func connect(to address: ServerAddress, _ sockets: Sockets) throws -> any Database {
    try PostgresDatabase(address, sockets)
  }

  func home(of plan: ImportPlan, _ login: ImportControl.Login) -> ImportHome {
    let target = login.postgres.with(database: plan.database)
    return ImportHome(target: target, stream: target, server: login.postgres)
  }

  func bookmarkLayout(_ plan: ImportPlan) -> BookmarkLayout {
    let name = plan.ownName + ".bookmark"
    let listing = "SELECT '\(name)' WHERE to_regclass('\(name)') IS NOT NULL"
    return BookmarkLayout(name: name, schema: plan.ownName, textType: "text", listing: listing)
  }

  func value(fromStream value: [UInt8], of column: ImportedTable.Column) -> [UInt8] { value }
}

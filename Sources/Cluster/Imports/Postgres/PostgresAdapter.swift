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

  func value(fromStream value: [UInt8], of column: ImportedTable.Column) -> [UInt8] { value }
}

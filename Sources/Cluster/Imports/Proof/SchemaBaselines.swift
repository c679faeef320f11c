import Metadata

/// The schemas of both sides at the end of the first copy, in a table of the cluster beside the bookmark.
struct SchemaBaselines {
  typealias Pair = (source: Schema.Baseline, cluster: Schema.Baseline)

  private static let objectsPerRow = 500

  private let cluster: any Database
  private let name: String

  init(_ plan: ImportPlan, in cluster: any Database) {
    (self.cluster, name) = (cluster, Bookmark(plan, in: cluster).name + "_schema")
  }

  private func create() throws {
    try cluster.run("CREATE TABLE IF NOT EXISTS \(name) (side int, part int, hashes text, PRIMARY KEY (side, part))")
  }

  func store(_ pair: Pair) throws {
    try create()
    try cluster.run("BEGIN")
    try cluster.run("DELETE FROM \(name)")
    for (side, baseline) in [pair.source, pair.cluster].enumerated() {
      let objects = baseline.sorted { $0.key < $1.key }.map { "\($0) \($1.portable) \($1.wording) \($1.local)" }
      for start in stride(from: 0, to: objects.count, by: Self.objectsPerRow) {
        let hashes = objects[start...].prefix(Self.objectsPerRow).joined(separator: " ")
        try cluster.run("INSERT INTO \(name) VALUES (\(side), \(start), '\(hashes)')")
      }
    }
    try cluster.run("COMMIT")
  }

  /// nil if an older program has made the copy.
  func load() throws -> Pair? {
    try create()
    var sides: [Schema.Baseline] = [[:], [:]]
    for row in try cluster.texts("SELECT side, hashes FROM \(name)") {
      let numbers = row[1].split(separator: " ").compactMap { UInt64($0) }
      for at in stride(from: 0, to: numbers.count - 3, by: 4) {
        sides[row[0] == "0" ? 0 : 1][numbers[at]] = .init(
          portable: numbers[at + 1], wording: numbers[at + 2], local: numbers[at + 3])
      }
    }
    return sides[0].isEmpty ? nil : (sides[0], sides[1])
  }

  func drop() throws { try cluster.run("DROP TABLE IF EXISTS \(name)") }
}

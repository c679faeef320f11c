/// Where Kunlog keeps a file's tables. No answer may depend on it.
enum Layout: String, CaseIterable {
  case oneShard = "one-shard"
  /// Each new table goes to the other shard, so that joins and transactions meet both.
  case spread
  /// Each table has hash partitions on both shards, if its keys allow that.
  case partitions
  /// Each table is split into pieces on both shards (`Splitter`).
  case pieces
  /// The only shard is a MySQL server (`MySQLShardRun`).
  case mysqlShard = "mysql-shard"

  /// The number of SQLite shards.
  var shards: Int { self == .mysqlShard ? 0 : self == .oneShard ? 1 : 2 }

  /// The name of the table that a plain CREATE TABLE makes, and the first column of its primary key or else of the table.
  static func createdTable(_ sql: String) -> (name: String, key: String)? {
    guard sql.prefix(13).lowercased() == "create table ", sql.hasSuffix(")") else { return nil }
    var outline = sql.outline.words[...]
    let skipped = outline.starts(with: ["create", "table", "if"]) ? 5 : 2
    outline = outline.dropFirst(skipped)
    let (words, lowered) = (sql.words, sql.lowercased().words)
    guard outline.count == 1, words.count > skipped + 2 else { return nil }
    let key = sql.firstMatch(of: #/(?i)primary\s+key\s*\(\s*(\w+)/#).map { String($0.1) }
    let inlineKey = sql.firstMatch(of: #/(?i)[(,]\s*(\w+)\s+\w+(?:\([\d, ]*\))?[\w ]* primary key\s*[^\s(]/#)
    guard key != nil || !["like", "constraint"].contains(lowered[skipped + 1]) else { return nil }
    return (words[skipped], key ?? inlineKey.map { String($0.1) } ?? words[skipped + 1])
  }
}

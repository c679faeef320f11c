import CatalogLists
import SQLTypes

/// The columns of the system catalog's relations. Names, order, types and oids are PostgreSQL's, for clients that
/// expect them; `tools/catalog` writes the lists.
enum SystemCatalogSchema {
  struct Relation: Sendable {
    var schema: String
    var name: String
    var oid: UInt32
    var columns: [VirtualRelation.Column]
  }

  /// Those of a later version that differ from version 15's. A relation has the same oid in all versions.
  static func changes(upTo version: Int) -> [Relation] {
    var oids = Dictionary(relations.map { ($0.name[...], $0.oid) }) { first, _ in first }
    var changed: [UInt32: Relation] = [:]
    for line in CatalogChanges.text.split(separator: "\n") {
      let words = line.split(separator: " ", maxSplits: 2)
      let oid =
        oids[words[1]] ?? firstLaterOID + UInt32(oids.values.count { $0 >= firstLaterOID && $0 < firstLaterOID + 50 })
      oids[words[1]] = oid
      if Int(words[0])! <= version { changed[oid] = relation("pg_catalog \(words[1]) \(oid) \(words[2])") }
    }
    return changed.values.sorted { $0.oid < $1.oid }
  }

  private static let firstLaterOID: UInt32 = 13_750

  /// Those of version 15.
  static let relations: [Relation] = [CatalogTables.text, CatalogViews.text, InformationViews.text, own].flatMap {
    $0.split(separator: "\n").map(relation)
  }

  /// The relations of `kunlog`, and the rows of `pg_get_keywords()`, in the lists' format: `schema name oid | column:type …`.
  private static let own = """
    kunlog transactions 13701 | transaction:text gtid:text state:text age_ms:int8 shards:text waits_for:text \
    decision_index:int8
    kunlog migrations 13702 | migration:int8 table_name:text tablet:int8 source:int4 target:int4 state:text \
    percent:int4 attempt:int4 is_paused:bool remark:text snapshot_bytes:int8 started_index:int8 changed_index:int8 \
    bytes:int8 total_bytes:int8 rows:int8 bytes_per_second:int8 lag_milliseconds:int8 seconds_left:int8 \
    keeps_source:bool way_back:text
    kunlog schema_changes 13705 | change:int8 table_name:text state:text percent:int4 is_paused:bool remark:text \
    statement:text started_index:int8 changed_index:int8
    kunlog continuous_views 13706 | view:regclass lag_milliseconds:int8 full_refreshes:int8 node:int8 failure:text
    kunlog table_groups 13703 | table_group:text partition_bound:text table_name:text tablet:int8 shard:int4
    kunlog global_indexes 13720 | table_name:text index_name:text state:text rows_done:int8 pieces:int4 \
    columns:text failure:text
    kunlog pieces 13707 | table_name:text tablet:int8 shard:int4 bound:text is_automatic:bool
    kunlog history 13708 | record:int8 ordinal:int4 time:timestamptz login:text role:text node:text kind:text \
    object_kind:text object:text statement:text payload:jsonb
    pg_catalog pg_get_keywords 13704 | word:text catcode:char barelabel:bool catdesc:text baredesc:text
    """

  private static func relation(_ line: Substring) -> Relation {
    let halves = line.split(separator: "|", maxSplits: 1)
    let head = halves[0].split(separator: " ")
    var columns = halves[1].split(separator: " ").map { column in
      let parts = column.split(separator: ":")
      return VirtualRelation.Column(String(parts[0]), SQLType(oid: TypeTable.entry(name: String(parts[1]))?.oid ?? 25))
    }
    // The table's shard, as in Klustron.
    if head[1] == "pg_class" { columns.append(VirtualRelation.Column("relshardid", .int4)) }
    if head[1] == "pg_stat_statements" {
      columns += [.init("shard_requests", .int8), .init("two_phase_commits", .int8)]
    }
    return Relation(schema: String(head[0]), name: String(head[1]), oid: UInt32(head[2])!, columns: columns)
  }
}

import Metadata
import SQLTypes

/// The functions that came with `FeatureLevel.postgreSQL18`. See `FunctionTableReader` for the format.
enum NewerSignatures {
  static let all = FunctionTableReader.signatures(
    [(.function, functions + namespaces), (.aggregate, aggregates)], featureLevel: FeatureLevel.postgreSQL18)

  private static let functions = """
    uuidv4 => uuid volatile pg_gen_random_uuid
    uuidv7 => uuid volatile pg_uuid_v7(0)
    uuidv7 interval => uuid volatile pg_uuid_v7(pg_timestamptz_add(pg_now(), $1) - pg_now())
    uuid_extract_version uuid => int2 pg_uuid_version
    uuid_extract_timestamp uuid => timestamptz pg_uuid_timestamp
    uuid_send uuid => bytea $1
    uuid_generate_v1 => uuid volatile pg_uuid_v1
    uuid_generate_v1mc => uuid volatile pg_uuid_v1
    uuid_generate_v3 uuid text => uuid pg_uuid_v3
    uuid_generate_v5 uuid text => uuid pg_uuid_v5
    random int4 int4 => int4 volatile pg_random_between
    random int8 int8 => int8 volatile pg_random_between
    random_normal => float8 volatile pg_random_normal(0, 1)
    random_normal float8 => float8 volatile pg_random_normal($1, 1)
    random_normal float8 float8 => float8 volatile pg_random_normal
    array_reverse anyarray => anyarray pg_array_reverse
    array_shuffle anyarray => anyarray volatile pg_array_shuffle
    array_sample anyarray int4 => anyarray volatile pg_array_sample
    date_add timestamptz interval => timestamptz stable pg_timestamptz_add
    date_subtract timestamptz interval => timestamptz stable pg_timestamptz_sub
    timezone timestamptz => timestamp stable pg_timestamptz_to_timestamp
    timezone timestamp => timestamptz stable pg_timestamp_to_timestamptz
    to_bin int4 => text pg_to_base($1, 32, 2)
    to_bin int8 => text pg_to_base($1, 64, 2)
    to_oct int4 => text pg_to_base($1, 32, 8)
    to_oct int8 => text pg_to_base($1, 64, 8)
    crc32 bytea => int8 pg_crc32
    crc32c bytea => int8 pg_crc32c
    reverse bytea => bytea pg_bytes_reverse
    hashtextextended text int8 => int8 pg_hash_extended

    """

  private static let namespaces = [("dns", 0), ("url", 1), ("oid", 2), ("x500", 4)].map {
    "uuid_ns_\($0) => uuid (x'6ba7b81\($1)9dad11d180b400c04fd430c8')\n"
  }.joined()

  private static let aggregates =
    """
    any_value anyelement => anyelement min ~ min($1) ~ min
    min bytea => bytea min ~ min($1) ~ min
    max bytea => bytea max ~ max($1) ~ max

    """
    + ["json", "jsonb"].flatMap { type in
      ["\(type)_agg_strict anyelement => \(type) typed pg_\(type)_agg_strict\n"]
        + ["strict", "unique", "unique_strict"].map {
          "\(type)_object_agg_\($0) any any => \(type) typed pg_\(type)_object_agg_\($0)\n"
        }
    }.joined()
}

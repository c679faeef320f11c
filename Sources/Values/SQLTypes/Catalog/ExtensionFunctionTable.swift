/// Functions and operators that PostgreSQL has in extensions: citext, hstore, uuid-ossp, pgcrypto, pg_trgm. They are there
/// without CREATE EXTENSION too. See ``FunctionTableReader`` for the format.
enum ExtensionFunctionTable {
  static let functions = """
    uuid_generate_v4 => uuid volatile pg_gen_random_uuid
    uuid_nil => uuid (zeroblob(16))
    digest text text => bytea pg_digest
    digest bytea text => bytea pg_digest
    similarity text text => float4 pg_similarity
    show_trgm text => text[] pg_trigrams
    hstore text text => hstore nonstrict pg_hstore_make
    hstore text[] => hstore pg_hstore_from_array
    hstore text[] text[] => hstore pg_hstore_from_arrays
    akeys hstore => text[] pg_hstore_keys
    avals hstore => text[] pg_hstore_values
    exist hstore text => bool pg_hstore_exists
    defined hstore text => bool (pg_hstore_get($1, $2) IS NOT NULL)
    delete hstore text => hstore pg_hstore_delete
    hstore_to_json hstore => json pg_hstore_to_json
    hstore_to_jsonb hstore => jsonb pg_hstore_to_json
    """

  static let operators = """
    ~~ citext text => bool pg_ilike
    ~~ citext citext => bool pg_ilike
    !~~ citext text => bool (NOT pg_ilike($1, $2))
    !~~ citext citext => bool (NOT pg_ilike($1, $2))
    ~ citext text => bool pg_regex_nocase
    ~ citext citext => bool pg_regex_nocase
    !~ citext text => bool (NOT pg_regex_nocase($1, $2))
    !~ citext citext => bool (NOT pg_regex_nocase($1, $2))
    % text text => bool stable (pg_similarity($1, $2) >= pg_similarity_threshold(0))
    <-> text text => float4 pg_to_float4(1 - pg_similarity($1, $2))
    = hstore hstore => bool ($1 = $2)
    <> hstore hstore => bool ($1 <> $2)
    -> hstore text => text pg_hstore_get
    ? hstore text => bool pg_hstore_exists
    ?& hstore text[] => bool pg_hstore_exists_all
    ?| hstore text[] => bool pg_hstore_exists_any
    @> hstore hstore => bool pg_hstore_contains
    <@ hstore hstore => bool pg_hstore_contains($2, $1)
    || hstore hstore => hstore pg_hstore_concat
    - hstore text => hstore pg_hstore_delete
    """
}

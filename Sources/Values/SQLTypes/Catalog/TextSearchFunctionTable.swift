/// Functions and operators of text search, `pg_trgm` and `unaccent`. See ``FunctionTableReader`` for the format.
enum TextSearchFunctionTable {
  static let functions =
    withConfiguration.split(separator: "\n").map(bothForms).joined() + """
      get_current_ts_config => regconfig stable pg_ts_configuration
      setweight tsvector char => tsvector pg_ts_setweight
      setweight tsvector char text[] => tsvector pg_ts_setweight
      strip tsvector => tsvector pg_ts_strip
      length tsvector => int4 pg_ts_length
      ts_delete tsvector text => tsvector pg_ts_delete($1, pg_array_build(25, $2))
      ts_delete tsvector text[] => tsvector pg_ts_delete
      ts_filter tsvector char[] => tsvector pg_ts_filter
      tsvector_to_array tsvector => text[] pg_ts_to_array
      array_to_tsvector text[] => tsvector pg_ts_from_array
      tsvector_concat tsvector tsvector => tsvector pg_ts_concat
      ts_match_vq tsvector tsquery => bool pg_ts_match
      numnode tsquery => int4 pg_ts_numnode
      querytree tsquery => text pg_ts_querytree
      tsquery_phrase tsquery tsquery => tsquery pg_ts_phrase($1, $2, 1)
      tsquery_phrase tsquery tsquery int4 => tsquery pg_ts_phrase
      ts_rewrite tsquery tsquery tsquery => tsquery pg_ts_rewrite
      ts_rank tsvector tsquery => float4 pg_ts_rank($1, $2, 0)
      ts_rank tsvector tsquery int4 => float4 pg_ts_rank
      ts_rank float4[] tsvector tsquery => float4 pg_ts_rank($2, $3, 0, $1)
      ts_rank float4[] tsvector tsquery int4 => float4 pg_ts_rank($2, $3, $4, $1)
      ts_rank_cd tsvector tsquery => float4 pg_ts_rank_cd($1, $2, 0)
      ts_rank_cd tsvector tsquery int4 => float4 pg_ts_rank_cd
      ts_rank_cd float4[] tsvector tsquery => float4 pg_ts_rank_cd($2, $3, 0, $1)
      ts_rank_cd float4[] tsvector tsquery int4 => float4 pg_ts_rank_cd($2, $3, $4, $1)
      ts_lexize regdictionary text => text[] pg_ts_lexize
      unaccent text => text pg_unaccent(\(SearchLanguage.unaccentOID), $1)
      unaccent regdictionary text => text pg_unaccent
      word_similarity text text => float4 pg_word_similarity
      strict_word_similarity text text => float4 pg_strict_word_similarity
      show_limit => float4 stable pg_to_float4(pg_similarity_threshold(0))
      normalize text => text pg_normalize($1, 'NFC')
      normalize text text => text pg_normalize
      is_normalized text => bool ($1 = pg_normalize($1, 'NFC'))
      is_normalized text text => bool ($1 = pg_normalize($1, $2))
      """

  /// Their first argument is a configuration, which may be left out.
  private static let withConfiguration = """
    to_tsvector text => tsvector pg_to_tsvector
    to_tsvector json => tsvector pg_json_to_tsvector
    to_tsvector jsonb => tsvector pg_json_to_tsvector
    json_to_tsvector json jsonb => tsvector pg_json_to_tsvector
    jsonb_to_tsvector jsonb jsonb => tsvector pg_json_to_tsvector
    to_tsquery text => tsquery pg_to_tsquery
    plainto_tsquery text => tsquery pg_plainto_tsquery
    phraseto_tsquery text => tsquery pg_phraseto_tsquery
    websearch_to_tsquery text => tsquery pg_websearch_to_tsquery
    ts_headline text tsquery => text pg_ts_headline
    ts_headline text tsquery text => text pg_ts_headline
    ts_headline json tsquery => json pg_json_headline
    ts_headline json tsquery text => json pg_json_headline
    ts_headline jsonb tsquery => jsonb pg_jsonb_headline
    ts_headline jsonb tsquery text => jsonb pg_jsonb_headline
    """

  private static func bothForms(_ line: Substring) -> String {
    let words = line.split(separator: " " as Character)
    let places = (1...words.count - 4).map { ", $\($0)" }.joined()
    return "\(words[0]) regconfig \(words[1...].joined(separator: " "))\n"
      + "\(words.dropLast().joined(separator: " ")) stable \(words[words.count - 1])(pg_ts_configuration()\(places))\n"
  }

  static let operators = """
    @@ tsvector tsquery => bool pg_ts_match
    @@ tsquery tsvector => bool pg_ts_match($2, $1)
    @@@ tsvector tsquery => bool pg_ts_match
    @@@ tsquery tsvector => bool pg_ts_match($2, $1)
    @@ text tsquery => bool stable pg_ts_match(pg_to_tsvector(pg_ts_configuration(), $1), $2)
    @@ text text => bool stable pg_ts_match(pg_to_tsvector(pg_ts_configuration(), $1), pg_plainto_tsquery(pg_ts_configuration(), $2))
    || tsvector tsvector => tsvector pg_ts_concat
    = tsvector tsvector => bool ($1 = $2)
    <> tsvector tsvector => bool ($1 <> $2)
    = tsquery tsquery => bool ($1 = $2)
    <> tsquery tsquery => bool ($1 <> $2)
    && tsquery tsquery => tsquery pg_ts_and
    || tsquery tsquery => tsquery pg_ts_or
    <-> tsquery tsquery => tsquery pg_ts_phrase($1, $2, 1)
    @> tsquery tsquery => bool pg_ts_contains
    <@ tsquery tsquery => bool pg_ts_contains($2, $1)
    <% text text => bool stable (pg_word_similarity($1, $2) >= pg_similarity_threshold(1))
    %> text text => bool stable (pg_word_similarity($2, $1) >= pg_similarity_threshold(1))
    <<% text text => bool stable (pg_strict_word_similarity($1, $2) >= pg_similarity_threshold(2))
    %>> text text => bool stable (pg_strict_word_similarity($2, $1) >= pg_similarity_threshold(2))
    <<-> text text => float4 pg_to_float4(1 - pg_word_similarity($1, $2))
    <->> text text => float4 pg_to_float4(1 - pg_word_similarity($2, $1))
    <<<-> text text => float4 pg_to_float4(1 - pg_strict_word_similarity($1, $2))
    <->>> text text => float4 pg_to_float4(1 - pg_strict_word_similarity($2, $1))
    """

  static let prefixOperators = "!! tsquery => tsquery pg_ts_not"
}

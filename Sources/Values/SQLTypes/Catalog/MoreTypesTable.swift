/// Functions and operators of bit strings, money, points, vectors, label paths and multiranges, and the later ones of
/// pgcrypto. See ``FunctionTableReader`` for the format.
enum MoreTypesTable {
  static let functions = """
    pg_wal_lsn_diff pg_lsn pg_lsn => numeric pg_numeric_sub(pg_int_to_numeric($1), pg_int_to_numeric($2))
    length bit => int4 length
    bit_length bit => int4 length
    octet_length bit => int4 ((length($1) + 7) / 8)
    bit_count bit => int8 length(replace($1, '0', ''))
    get_bit bit int4 => int4 pg_bits_get
    set_bit bit int4 int4 => bit pg_bits_set
    substring bit int4 => bit pg_substring
    substring bit int4 int4 => bit pg_substring
    position bit bit => int4 pg_position
    overlay bit bit int4 => bit pg_overlay
    overlay bit bit int4 int4 => bit pg_overlay
    point float8 float8 => point pg_point
    l2_distance vector vector => float8 pg_vector_l2
    l1_distance vector vector => float8 pg_vector_l1
    cosine_distance vector vector => float8 pg_vector_cosine
    inner_product vector vector => float8 pg_vector_product
    vector_dims vector => int4 (length($1) / 4)
    vector_norm vector => float8 pg_vector_norm
    l2_normalize vector => vector pg_vector_normalize
    subvector vector int4 int4 => vector pg_vector_part
    nlevel ltree => int4 (length($1) - length(replace($1, '.', '')) + ($1 <> ''))
    subltree ltree int4 int4 => ltree pg_ltree_part
    subpath ltree int4 => ltree pg_ltree_subpath($1, $2, 0, 1)
    subpath ltree int4 int4 => ltree pg_ltree_subpath($1, $2, $3, 0)
    index ltree ltree => int4 pg_ltree_index($1, $2, 0)
    index ltree ltree int4 => int4 pg_ltree_index
    lca ltree... => ltree pg_ltree_ancestor
    text2ltree text => ltree pg_in(14007, $1, -1)
    ltree2text ltree => text $1
    hmac text text text => bytea pg_hmac
    hmac bytea bytea text => bytea pg_hmac
    gen_random_bytes int4 => bytea volatile pg_random_bytes
    gen_salt text => text volatile pg_gen_salt($1, 0)
    gen_salt text int4 => text volatile pg_gen_salt
    crypt text text => text pg_crypt

    """
    + eachMultirange { multi, range, element in
      """
      \(multi) => \(multi) (x'02')
      \(multi) \(range)... => \(multi) pg_multirange
      multirange \(range) => \(multi) pg_multirange
      range_merge \(multi) => \(range) pg_multirange_span
      lower \(multi) => \(element) pg_range_lower(pg_multirange_span($1))
      upper \(multi) => \(element) pg_range_upper(pg_multirange_span($1))
      isempty \(multi) => bool ($1 = x'02')

      """
        + ["lower_inc", "upper_inc", "lower_inf", "upper_inf"].map {
          "\($0) \(multi) => bool pg_range_\($0)(pg_multirange_span($1))\n"
        }.joined()
    }

  static let aggregates = """
    sum money => money pg_sum_int ~ pg_sum_int ~ pg_sum_int
    min xid8 => xid8 min ~ min($1) ~ min
    max xid8 => xid8 max ~ max($1) ~ max
    min pg_lsn => pg_lsn min ~ min($1) ~ min
    max pg_lsn => pg_lsn max ~ max($1) ~ max
    min money => money min ~ min($1) ~ min
    max money => money max ~ max($1) ~ max
    sum vector => vector pg_sum_vector
    avg vector => vector pg_avg_vector

    """
    + eachMultirange { multi, range, _ in
      """
      range_agg \(range) => \(multi) pg_range_agg
      range_agg \(multi) => \(multi) pg_range_agg
      range_intersect_agg \(range) => \(range) pg_range_intersect_agg
      range_intersect_agg \(multi) => \(multi) pg_multirange_intersect_agg

      """
    }

  static let prefixOperators = "~ bit => bit replace(replace(replace($1, '0', '2'), '1', '0'), '2', '1')"

  static let operators = """
    || varbit varbit => varbit ($1 || $2)
    & bit bit => bit pg_bits_and
    | bit bit => bit pg_bits_or
    # bit bit => bit pg_bits_xor
    << bit int4 => bit pg_bits_shift
    >> bit int4 => bit pg_bits_shift($1, -($2))
    - pg_lsn pg_lsn => numeric pg_numeric_sub(pg_int_to_numeric($1), pg_int_to_numeric($2))
    + money money => money pg_money_add
    - money money => money pg_money_subtract
    * money int8 => money pg_money_multiply
    * int8 money => money pg_money_multiply
    * money int4 => money pg_money_multiply
    * int4 money => money pg_money_multiply
    * money float8 => money pg_money_scale($1, $2, 1)
    * float8 money => money pg_money_scale($2, $1, 1)
    / money int8 => money pg_money_divide
    / money int4 => money pg_money_divide
    / money float8 => money pg_money_scale($1, 1, $2)
    / money money => float8 pg_money_ratio
    <-> point point => float8 pg_point_distance
    ~= point point => bool pg_point_same
    <> point point => bool (NOT pg_point_same($1, $2))
    + point point => point pg_point_add
    - point point => point pg_point_subtract
    = vector vector => bool ($1 = $2)
    <> vector vector => bool ($1 <> $2)
    <-> vector vector => float8 pg_vector_l2
    <+> vector vector => float8 pg_vector_l1
    <=> vector vector => float8 pg_vector_cosine
    <#> vector vector => float8 (-pg_vector_product($1, $2))
    + vector vector => vector pg_vector_add
    - vector vector => vector pg_vector_subtract
    * vector vector => vector pg_vector_multiply
    || vector vector => vector pg_vector_concat
    <@ ltree ltree => bool ($1 >= $2 AND $1 < pg_ltree_end($2))
    @> ltree ltree => bool ($2 >= $1 AND $2 < pg_ltree_end($1))
    || ltree ltree => ltree trim($1 || '.' || $2, '.')
    || ltree text => ltree trim($1 || '.' || pg_in(14007, $2, -1), '.')
    || text ltree => ltree trim(pg_in(14007, $1, -1) || '.' || $2, '.')
    ~ ltree lquery => bool pg_ltree_matches
    ~ lquery ltree => bool pg_ltree_matches($2, $1)
    ? ltree lquery[] => bool pg_ltree_matches_any

    """
    + eachMultirange { multi, range, element in
      let relations = [(multi, multi), (multi, range), (range, multi)].flatMap { left, right in
        let spans = ("pg_multirange_span($1)", "pg_multirange_span($2)")
        return [
          ("@>", "pg_multirange_contains"), ("<@", "pg_multirange_contains($2, $1)"), ("&&", "pg_multirange_overlaps"),
          ("<<", "pg_range_before(\(spans.0), \(spans.1))"), (">>", "pg_range_before(\(spans.1), \(spans.0))"),
          ("&<", "pg_range_not_right(\(spans.0), \(spans.1))"), ("&>", "pg_range_not_left(\(spans.0), \(spans.1))"),
          ("-|-", "pg_range_adjacent(\(spans.0), \(spans.1))"),
        ].map { "\($0) \(left) \(right) => bool \($1)\n" }
      }
      return relations.joined() + """
        = \(multi) \(multi) => bool pg_multirange_equals
        <> \(multi) \(multi) => bool (NOT pg_multirange_equals($1, $2))
        @> \(multi) \(element) => bool pg_multirange_has
        <@ \(element) \(multi) => bool pg_multirange_has($2, $1)
        + \(multi) \(multi) => \(multi) pg_multirange
        * \(multi) \(multi) => \(multi) pg_multirange_intersection
        - \(multi) \(multi) => \(multi) pg_multirange_minus

        """
    }

  static let casts = """
    bit varbit implicit =
    varbit bit implicit =
    int4 bit explicit pg_bits_of($1, 1)
    int8 bit explicit pg_bits_of($1, 1)
    bit int4 explicit pg_bits_to_integer($1, 32)
    bit int8 explicit pg_bits_to_integer($1, 64)
    int4 money assignment pg_money_multiply($1, 100)
    int8 money assignment pg_money_multiply($1, 100)
    numeric money assignment pg_in(790, $1, -1)
    money numeric assignment replace(replace(pg_out(790, $1, -1), ',', ''), char(36), '')
    xml text assignment =
    hstore json explicit pg_hstore_to_json
    hstore jsonb explicit pg_hstore_to_json
    int4[] vector assignment pg_vector_of_array
    float4[] vector assignment pg_vector_of_array
    float8[] vector assignment pg_vector_of_array
    numeric[] vector assignment pg_vector_of_array
    vector float4[] implicit ('{' || trim(pg_out(14005, $1, -1), '[]') || '}')

    """ + eachMultirange { multi, range, _ in "\(range) \(multi) explicit pg_multirange\n" }

  private static func eachMultirange(_ lines: (_ multi: String, _ range: String, _ element: String) -> String) -> String
  {
    RangeFunctionTable.types.map { lines($0.0.dropLast("range".count) + "multirange", $0.0, $0.1) }.joined()
  }
}

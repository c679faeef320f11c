/// Functions, operators and casts of `halfvec`. They compute as those of `vector` do, and round the result. See
/// ``FunctionTableReader`` for the format.
enum HalfVectorTable {
  static let functions = """
    l2_distance halfvec halfvec => float8 pg_vector_l2
    l1_distance halfvec halfvec => float8 pg_vector_l1
    cosine_distance halfvec halfvec => float8 pg_vector_cosine
    inner_product halfvec halfvec => float8 pg_vector_product
    vector_dims halfvec => int4 (length($1) / 4)
    l2_norm halfvec => float8 pg_vector_norm
    l2_normalize halfvec => halfvec pg_halfvec(pg_vector_normalize($1))
    subvector halfvec int4 int4 => halfvec pg_vector_part
    """

  static let operators = """
    = halfvec halfvec => bool ($1 = $2)
    <> halfvec halfvec => bool ($1 <> $2)
    <-> halfvec halfvec => float8 pg_vector_l2
    <+> halfvec halfvec => float8 pg_vector_l1
    <=> halfvec halfvec => float8 pg_vector_cosine
    <#> halfvec halfvec => float8 (-pg_vector_product($1, $2))
    + halfvec halfvec => halfvec pg_halfvec(pg_vector_add($1, $2))
    - halfvec halfvec => halfvec pg_halfvec(pg_vector_subtract($1, $2))
    * halfvec halfvec => halfvec pg_halfvec(pg_vector_multiply($1, $2))
    || halfvec halfvec => halfvec pg_vector_concat
    """

  static let casts = """
    vector halfvec implicit pg_halfvec
    halfvec vector assignment ($1)
    int4[] halfvec assignment pg_halfvec(pg_vector_of_array($1))
    float4[] halfvec assignment pg_halfvec(pg_vector_of_array($1))
    float8[] halfvec assignment pg_halfvec(pg_vector_of_array($1))
    numeric[] halfvec assignment pg_halfvec(pg_vector_of_array($1))
    halfvec float4[] assignment ('{' || trim(pg_out(14005, $1, -1), '[]') || '}')
    """
}

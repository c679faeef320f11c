/// Functions and operators of ranges, for each range type. See ``FunctionTableReader`` for the format.
enum RangeFunctionTable {
  static let types = [
    ("int4range", "int4"), ("int8range", "int8"), ("numrange", "numeric"), ("tsrange", "timestamp"),
    ("tstzrange", "timestamptz"), ("daterange", "date"),
  ]

  static let functions = each { range, element in
    """
    \(range) \(element) \(element) => \(range) nonstrict pg_range_make('\(range)', $1, $2, '[)')
    \(range) \(element) \(element) text => \(range) nonstrict pg_range_make('\(range)', $1, $2, $3)
    lower \(range) => \(element) pg_range_lower
    upper \(range) => \(element) pg_range_upper
    isempty \(range) => bool pg_range_is_empty
    lower_inc \(range) => bool pg_range_lower_inc
    upper_inc \(range) => bool pg_range_upper_inc
    lower_inf \(range) => bool pg_range_lower_inf
    upper_inf \(range) => bool pg_range_upper_inf
    range_merge \(range) \(range) => \(range) pg_range_merge
    """
  }

  static let operators = each { range, element in
    """
    @> \(range) \(range) => bool pg_range_contains
    @> \(range) \(element) => bool pg_range_contains_value
    <@ \(range) \(range) => bool pg_range_contains($2, $1)
    <@ \(element) \(range) => bool pg_range_contains_value($2, $1)
    && \(range) \(range) => bool pg_range_overlaps
    << \(range) \(range) => bool pg_range_before
    >> \(range) \(range) => bool pg_range_before($2, $1)
    &< \(range) \(range) => bool pg_range_not_right
    &> \(range) \(range) => bool pg_range_not_left
    -|- \(range) \(range) => bool pg_range_adjacent
    + \(range) \(range) => \(range) pg_range_union
    * \(range) \(range) => \(range) pg_range_intersection
    - \(range) \(range) => \(range) pg_range_minus
    """
  }

  private static func each(_ lines: (String, String) -> String) -> String {
    types.map { lines($0.0, $0.1) }.joined(separator: "\n")
  }
}

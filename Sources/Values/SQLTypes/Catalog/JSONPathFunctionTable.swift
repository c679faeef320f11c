/// Functions and operators of jsonpath. See ``FunctionTableReader`` for the format.
enum JSONPathFunctionTable {
  static let functions = [("exists", "bool"), ("match", "bool"), ("query_array", "jsonb"), ("query_first", "jsonb")]
    .flatMap { name, result in
      ["", "jsonb ", "jsonb bool "].map { more in
        """
        jsonb_path_\(name) jsonb jsonpath \(more)=> \(result) pg_jsonb_path_\(name)
        jsonb_path_\(name)_tz jsonb jsonpath \(more)=> \(result) stable pg_jsonb_path_\(name)_tz
        """
      }
    }.joined(separator: "\n")

  static let operators = """
    @? jsonb jsonpath => bool pg_jsonb_path_exists($1, $2, '{}', 1)
    @@ jsonb jsonpath => bool pg_jsonb_path_match($1, $2, '{}', 1)
    """
}

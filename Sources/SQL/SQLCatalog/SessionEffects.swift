import SQLTree
import SQLTypes

/// How built-in functions depend on what else the session does.
package struct SessionEffects: OptionSet, Sendable {
  package let rawValue: UInt8
  package init(rawValue: UInt8) { self.rawValue = rawValue }

  package static let reads = SessionEffects(rawValue: 1)
  package static let changes = SessionEffects(rawValue: 2)
  package static let readsSequence = SessionEffects(rawValue: 4)
  package static let changesSequence = SessionEffects(rawValue: 8)
  package static let changesSetting = SessionEffects(rawValue: 16)

  /// The functions that draw random values, and do nothing else.
  package static let randomFunctions = """
    random random_normal array_sample array_shuffle gen_random_bytes gen_random_uuid gen_salt uuid_generate_v1 \
    uuid_generate_v1mc uuid_generate_v4 uuidv4 uuidv7
    """

  /// Any other built-in function reads the session's state unless it is IMMUTABLE, and changes it if it is VOLATILE.
  private static let known: [String: SessionEffects] = {
    let groups: [(SessionEffects, String)] = [
      ([.reads, .changes, .changesSequence], "nextval setval"),
      ([.reads, .readsSequence], "currval lastval"),
      ([.reads, .changes, .changesSetting], "set_config"),
      (.reads, "current_setting pg_trigger_depth"),
      (
        [],
        """
        now transaction_timestamp statement_timestamp clock_timestamp timeofday current_date current_time current_timestamp
        localtime localtimestamp age date_part date_trunc extract make_timestamptz timezone
        \(randomFunctions) date_add date_subtract
        concat concat_ws format quote_literal quote_nullable array_to_string to_char to_date to_number to_timestamp
        to_json to_jsonb array_to_json row_to_json json_build_array json_build_object jsonb_build_array jsonb_build_object
        current_catalog current_database pg_backend_pid pg_column_size pg_typeof txid_current version
        """
      ),
    ]
    return Dictionary(
      uniqueKeysWithValues: groups.flatMap { state, names in
        names.split(whereSeparator: \.isWhitespace).map { (String($0), state) }
      })
  }()

  fileprivate static func of(_ function: String) -> SessionEffects {
    if let effects = known[function] { return effects }
    let signatures = FunctionCatalog.planning.functions(named: function)
    if signatures.contains(where: { $0.volatility == .volatile }) { return [.reads, .changes] }
    // A function with the name of a type is a cast.
    return signatures.contains { $0.volatility == .stable } && SQLType.named(function) == nil ? .reads : []
  }

  package func conflicts(with other: Self) -> Bool { !isEmpty && !other.isEmpty && union(other).contains(.changes) }
}

extension RoutineEffects {
  /// What its built-in functions do.
  package var onSession: SessionEffects {
    hidesCalls ? SessionEffects(rawValue: .max) : SessionEffects(functions.map { SessionEffects.of($0.name) })
  }
}

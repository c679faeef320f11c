import Metadata
import SQLTypes

/// The functions and operators that came with `FeatureLevel.revisedFunctions`. See `FunctionTableReader` for the format.
package enum LaterSignatures {
  static let all =
    ofCatalog
    + FunctionTableReader.signatures(
      [(.function, functions), (.infixOperator, operators), (.prefixOperator, prefixOperators)],
      featureLevel: FeatureLevel.revisedFunctions)

  static let ofCatalog = FunctionTableReader.signatures(
    [(.function, catalogFunctions + PrivilegeQuestion.laterSignatures)], featureLevel: FeatureLevel.revisedFunctions)

  private static let catalogFunctions = """
    to_regproc text => regproc stable pg_catalog_to_regproc
    to_regprocedure text => regprocedure stable pg_catalog_to_regprocedure
    pg_partition_root regclass => regclass stable pg_catalog_partition_root
    pg_encoding_max_length int4 => int4 stable pg_catalog_encoding_max_length

    """

  private static let functions = """
    pg_size_bytes text => int8 pg_size_bytes
    pg_sleep_for interval => void volatile pg_sleep(pg_numeric_to_float8(pg_extract_interval('epoch', $1)))
    pg_sleep_until timestamptz => void volatile pg_sleep(($1 - pg_clock_timestamp()) / 1e6)
    pg_jit_available => bool volatile 0
    pg_stat_clear_snapshot => void volatile ''
    pg_stat_force_next_flush => void volatile ''
    timestamp date time => timestamp pg_date_time
    timestamptz date timetz => timestamptz pg_date_timetz
    textlen text => int4 length
    like bytea bytea => bool pg_bytea_like
    notlike bytea bytea => bool (NOT pg_bytea_like($1, $2))
    pg_lsn numeric => pg_lsn pg_lsn_add(-9223372036854775808, $1)
    macaddr8_set7bit macaddr8 => macaddr8 pg_bytes_or($1, x'0200000000000000')
    """

  private static let operators = """
    + pg_lsn numeric => pg_lsn pg_lsn_add
    + numeric pg_lsn => pg_lsn pg_lsn_add($2, $1)
    - pg_lsn numeric => pg_lsn pg_lsn_add($1, pg_numeric_sub('0', $2))
    & macaddr macaddr => macaddr pg_bytes_and
    | macaddr macaddr => macaddr pg_bytes_or
    & macaddr8 macaddr8 => macaddr8 pg_bytes_and
    | macaddr8 macaddr8 => macaddr8 pg_bytes_or
    """

  private static let prefixOperators = """
    ~ inet => inet pg_inet_not
    ~ macaddr => macaddr pg_bytes_not
    ~ macaddr8 => macaddr8 pg_bytes_not
    """
}

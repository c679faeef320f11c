import MySQLValues
import SQLTypes

/// MySQL's less used functions, from feature level 29 on. SQLite calls them through `mysql_rare`.
package enum RareMySQLFunctions {
  package static let all =
    XMLFunctions.all + DynamicColumnFunctions.all + TextFormFunctions.all + UUIDFunctions.all + written
  private static let byName = Dictionary(grouping: all, by: \.name)

  /// The forms of a function; nil if there is none of this name.
  package static func named(_ name: String) -> [MySQLFunction]? { byName[name] }

  package static func call(_ name: String, _ values: [StoredValue], _ context: ConversionContext) throws(SQLError)
    -> StoredValue
  {
    guard let function = byName[name]?.first else {
      throw SQLError(.undefinedFunction, "function \(name) does not exist")
    }
    return try function.call(values, context)
  }

  /// Those that need a C library. The last argument of a regular expression's function is its `RegexFlags`.
  private static let written = MySQLFunction.table(
    """
    aes_encrypt bb>b mysql_aes_encrypt($1, $2)
    aes_decrypt bb>b mysql_aes_decrypt($1, $2)
    compress b>b mysql_compress($1)
    uncompress b>b mysql_uncompress($1)
    uncompressed_length b>i mysql_uncompressed_length($1)
    _regexp cssi>i mysql_pcre('like', $1, $2, $3, '', $4)
    _regexp_like cssi>i mysql_pcre('like', $1, $2, $3, '', $4)
    _regexp_replace csssi>s mysql_pcre('replace', $1, $2, $3, $4, $5)
    _regexp_substr cssi>s mysql_pcre('substr', $1, $2, $3, '', $4)
    _regexp_instr cssi>i mysql_pcre('instr', $1, $2, $3, '', $4)
    """)
}

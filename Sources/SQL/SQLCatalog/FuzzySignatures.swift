import Metadata
import SQLTypes

/// The functions of `fuzzystrmatch`. Many databases define their own `levenshtein` or `difference`, which take precedence.
package enum FuzzySignatures {
  static let all = """
    levenshtein text text => int4 pg_levenshtein($1, $2, 1, 1, 1, -1)
    levenshtein text text int4 int4 int4 => int4 pg_levenshtein($1, $2, $3, $4, $5, -1)
    levenshtein_less_equal text text int4 => int4 pg_levenshtein($1, $2, 1, 1, 1, $3)
    levenshtein_less_equal text text int4 int4 int4 int4 => int4 pg_levenshtein
    soundex text => text pg_soundex
    text_soundex text => text pg_soundex
    difference text text => int4 pg_soundex_difference
    metaphone text int4 => text pg_metaphone
    dmetaphone text => text pg_double_metaphone($1, 0)
    dmetaphone_alt text => text pg_double_metaphone($1, 1)
    """.split(separator: "\n").map {
      FunctionTableReader.signature(.function, $0, featureLevel: FeatureLevel.revisedFunctions)
    }
}

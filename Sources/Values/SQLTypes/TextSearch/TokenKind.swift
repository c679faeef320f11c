/// The kinds of tokens of the text search parser (manual, 12.5), with the numbers that `ts_token_type` gives.
package enum TokenKind: Int, CaseIterable, Sendable {
  case asciiword = 1
  case word, numword, email, url, host, sfloat, version
  case numberPart, wordPart, asciiPart
  case blank, tag, scheme, numhword, asciihword, hword
  case urlPath, file, float, int, uint, entity

  package var alias: String { Self.names[rawValue - 1].alias }
  package var summary: String { Self.names[rawValue - 1].summary }

  /// The language whose dictionary a configuration uses for it; nil if it is not indexed.
  package func language(in configuration: SearchLanguage) -> SearchLanguage? {
    switch self {
    case .blank, .tag, .scheme, .entity: nil
    case .asciiword, .asciihword, .asciiPart: configuration.forASCII
    case .word, .hword, .wordPart: configuration
    default: .simple
    }
  }

  private static let names: [(alias: String, summary: String)] = """
    asciiword Word, all ASCII;word Word, all letters;numword Word, letters and digits;email Email address;url URL;\
    host Host;sfloat Scientific notation;version Version number;hword_numpart Hyphenated word part, letters and digits;\
    hword_part Hyphenated word part, all letters;hword_asciipart Hyphenated word part, all ASCII;blank Space symbols;\
    tag XML tag;protocol Protocol head;numhword Hyphenated word, letters and digits;\
    asciihword Hyphenated word, all ASCII;hword Hyphenated word, all letters;url_path URL path;file File or path name;\
    float Decimal notation;int Signed integer;uint Unsigned integer;entity XML entity
    """.split(separator: ";").map { (String($0.prefix { $0 != " " }), String($0.drop { $0 != " " }.dropFirst())) }
}

/// The names and numbers of PostgreSQL's encodings (PostgreSQL 15 manual, 24.3).
package enum Encodings {
  /// In the order of their numbers, each with the length of its longest character.
  package static let all: [(name: String, characterBytes: Int)] = """
    SQL_ASCII EUC_JP:3 EUC_CN:3 EUC_KR:3 EUC_TW:4 EUC_JIS_2004:3 UTF8:4 MULE_INTERNAL:4 LATIN1 LATIN2 LATIN3 LATIN4 LATIN5
    LATIN6 LATIN7 LATIN8 LATIN9 LATIN10 WIN1256 WIN1258 WIN866 WIN874 KOI8R WIN1251 WIN1252 ISO_8859_5 ISO_8859_6
    ISO_8859_7 ISO_8859_8 WIN1250 WIN1253 WIN1254 WIN1255 WIN1257 KOI8U SJIS:2 BIG5:2 GBK:2 UHC:2 GB18030:4 JOHAB:3
    SHIFT_JIS_2004:2
    """.split(whereSeparator: \.isWhitespace).map { entry in
      let parts = entry.split(separator: ":")
      return (String(parts[0]), parts.last.flatMap { Int($0) } ?? 1)
    }

  /// The usual name for any alias. Only letters and digits count, and case is ignored.
  package static func name(_ alias: String) -> String? {
    names[String(decoding: alias.utf8.filter { isDigit($0) || isLetter($0) }, as: UTF8.self).lowercased()]
  }

  package static func number(of alias: String) -> Int? {
    name(alias).flatMap { name in all.firstIndex { $0.name == name } }
  }

  /// PostgreSQL's names by their normalized names and aliases.
  private static let names: [String: String] = {
    var names = [
      "utf8": "UTF8", "unicode": "UTF8", "sqlascii": "SQL_ASCII", "abc": "WIN1258", "alt": "WIN866", "big5": "BIG5",
      "euccn": "EUC_CN", "eucjis2004": "EUC_JIS_2004", "eucjp": "EUC_JP", "euckr": "EUC_KR", "euctw": "EUC_TW",
      "gb18030": "GB18030", "gbk": "GBK", "iso885910": "LATIN6", "iso885913": "LATIN7", "iso885914": "LATIN8",
      "iso885915": "LATIN9", "iso885916": "LATIN10", "iso88599": "LATIN5", "johab": "JOHAB", "koi8": "KOI8R",
      "koi8r": "KOI8R", "koi8u": "KOI8U", "mskanji": "SJIS", "muleinternal": "MULE_INTERNAL", "shiftjis": "SJIS",
      "shiftjis2004": "SHIFT_JIS_2004", "sjis": "SJIS", "tcvn": "WIN1258", "tcvn5712": "WIN1258", "uhc": "UHC",
      "vscii": "WIN1258", "win": "WIN1251", "win932": "SJIS", "win936": "GBK", "win949": "UHC", "win950": "BIG5",
      "windows932": "SJIS", "windows936": "GBK", "windows949": "UHC", "windows950": "BIG5",
    ]
    for number in 1...10 { names["latin\(number)"] = "LATIN\(number)" }
    for number in 1...4 { names["iso8859\(number)"] = "LATIN\(number)" }
    for number in 5...8 { names["iso8859\(number)"] = "ISO_8859_\(number)" }
    for number in [866, 874] + Array(1250...1258) {
      names["win\(number)"] = "WIN\(number)"
      names["windows\(number)"] = "WIN\(number)"
    }
    return names
  }()
}

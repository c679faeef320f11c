import SQLTypes

/// A collation by MySQL's name. All texts are stored in UTF-8 and compared by its `order`.
package struct MySQLCollation: Sendable, Hashable {
  package let name: String
  /// Its number in the protocol.
  package let number: Int

  package static let standard = all[0]
  package static let byCodePoint = all[1]
  /// That of bytes.
  package static let binary = all[2]

  /// The first of a character set is its default.
  package static let all = """
    utf8mb4_general_ci:45 utf8mb4_bin:46 binary:63 utf8mb4_unicode_ci:224 utf8mb4_unicode_520_ci:246 \
    utf8mb4_0900_ai_ci:255 utf8mb4_0900_as_cs:278 utf8mb4_0900_bin:309 utf8mb4_nopad_bin:1070 utf8mb4_uca1400_ai_ci:2304 \
    utf8mb3_general_ci:33 utf8mb3_bin:83 utf8mb3_unicode_ci:192 latin1_swedish_ci:8 latin1_bin:47 latin1_general_ci:48 \
    latin1_general_cs:49 ascii_general_ci:11 ascii_bin:65 \
    utf8mb4_icelandic_ci:225 utf8mb4_latvian_ci:226 utf8mb4_romanian_ci:227 utf8mb4_slovenian_ci:228 \
    utf8mb4_polish_ci:229 utf8mb4_estonian_ci:230 utf8mb4_spanish_ci:231 utf8mb4_swedish_ci:232 \
    utf8mb4_turkish_ci:233 utf8mb4_czech_ci:234 utf8mb4_danish_ci:235 utf8mb4_lithuanian_ci:236 \
    utf8mb4_slovak_ci:237 utf8mb4_spanish2_ci:238 utf8mb4_roman_ci:239 utf8mb4_persian_ci:240 \
    utf8mb4_esperanto_ci:241 utf8mb4_hungarian_ci:242 utf8mb4_sinhala_ci:243 utf8mb4_german2_ci:244 \
    utf8mb4_vietnamese_ci:247 utf8mb4_croatian_ci:608 utf8mb4_0900_as_ci:305 utf8mb4_uca1400_as_ci:2306 \
    utf8mb3_unicode_520_ci:214 utf8mb3_swedish_ci:200 utf8mb3_spanish_ci:199 utf8mb3_danish_ci:203 \
    utf8mb3_polish_ci:197 utf8mb3_turkish_ci:201 utf8mb3_czech_ci:202 utf8mb3_hungarian_ci:210 \
    latin1_german1_ci:5 latin1_german2_ci:31 latin1_danish_ci:15 latin1_spanish_ci:94
    """.split(separator: " ").map { entry in
      let parts = entry.split(separator: ":")
      return MySQLCollation(name: String(parts[0]), number: Int(parts[1])!)
    }

  package var characterSet: String { String(name.prefix { $0 != "_" }) }
  package var isDefault: Bool { Self.all.first { $0.characterSet == characterSet } == self }
  package var bytesPerCharacter: Int { characterSet == "utf8mb4" ? 4 : characterSet == "utf8mb3" ? 3 : 1 }
  package var order: TextCollation { Self.orders[number] ?? (Self.unpadded.contains(number) ? .binary : .padded) }

  /// The rank of its character set: `ascii` 1, `latin1` 2, `utf8mb3` 3, `utf8mb4` 4. Each contains the narrower ones.
  package var width: UInt8 { characterSet == "latin1" ? 2 : UInt8(bytesPerCharacter) }

  /// The binary collations in which trailing blanks count (NO PAD).
  private static let unpadded = all.filter { $0 == binary || $0.name.contains("_0900_") || $0.name.contains("_nopad_") }
    .map(\.number)

  private static let orders = Dictionary(
    uniqueKeysWithValues: all.filter {
      $0.name.hasSuffix("_ci") || $0.name.hasSuffix("_cs") || $0.name == TextCollation.latin1.name
    }.map {
      ($0.number, (try? TextCollation(named: $0.name.replacing("utf8mb3", with: "utf8mb4")))?.revised ?? .general)
    })

  package static func named(_ name: String) throws(SQLError) -> MySQLCollation {
    let wanted = name.lowercased().replacing("utf8_", with: "utf8mb3_")
    guard let found = all.first(where: { $0.name == wanted }) else {
      throw SQLError(mysql: 1273, "Unknown collation: '\(name)'. SHOW COLLATION lists the known ones")
    }
    return found
  }

  package static func of(characterSet name: String) throws(SQLError) -> MySQLCollation {
    let wanted = name.lowercased() == "utf8" ? "utf8mb3" : name.lowercased()
    guard let found = all.first(where: { $0.characterSet == wanted }) else {
      throw SQLError(mysql: 1115, "Unknown character set: '\(name)'. SHOW CHARACTER SET lists the known ones")
    }
    return found
  }
}

import PostgresWire
import SQLTypes
import SessionModel
import Testing

/// Expected values are PostgreSQL 15's.
@Suite struct ClientEncodingTests {
  @Test(arguments: [
    ("latin-1", "LATIN1"), ("ISO_8859_15", "LATIN9"), ("windows1251", "WIN1251"), ("koi8", "KOI8R"),
    ("Unicode", "UTF8"),
    ("sql_ascii", "SQL_ASCII"), ("ISO-8859-5", "ISO_8859_5"), ("cp1252", nil), ("utf16", nil),
  ])
  func `Encodings have PostgreSQL's names and aliases`(alias: String, name: String?) {
    #expect((try? ClientEncoding(named: alias))?.name == name)
  }

  @Test func `An encoding of several bytes is known and refused`() {
    #expect(
      throws: SQLError(
        .featureNotSupported, "invalid value for parameter \"client_encoding\": \"sjis\"",
        detail: "Conversion between SJIS and UTF8 is not supported.", hint: "Use UTF8.")
    ) { try ClientEncoding(named: "sjis") }
  }

  @Test(arguments: [
    ("LATIN1", "Grüße, ½ ÿ", [0x47, 0x72, 0xfc, 0xdf, 0x65, 0x2c, 0x20, 0xbd, 0x20, 0xff] as [UInt8]),
    ("LATIN9", "5 €", [0x35, 0x20, 0xa4]), ("WIN1252", "„€”", [0x84, 0x80, 0x94]),
    ("WIN1250", "Łódź", [0xa3, 0xf3, 0x64, 0x9f]),
    ("WIN1251", "Да", [0xc4, 0xe0]), ("KOI8R", "Да", [0xe4, 0xc1]), ("WIN866", "Да", [0x84, 0xa0]),
  ])
  func `Text is converted both ways`(name: String, text: String, bytes: [UInt8]) throws {
    let encoding = try ClientEncoding(named: name)
    #expect(String(decoding: try encoding.decode(bytes), as: UTF8.self) == text)
    var encoded = Array("a".utf8) + Array(text.utf8)
    try encoding.encode(&encoded, from: 1)
    #expect(encoded == [0x61] + bytes)
  }

  @Test func `What has no equivalent is an error, and a question mark in messages`() throws {
    let encoding = try ClientEncoding(named: "win1252")
    #expect(
      throws: SQLError(
        .untranslatableCharacter,
        "character with byte sequence 0x81 in encoding \"WIN1252\" has no equivalent in encoding \"UTF8\"")
    ) { try encoding.decode([0x81]) }
    var writer = MessageWriter()
    writer.encoding = encoding
    writer.append(.commandComplete(tag: "☃ ä"))
    #expect(writer.bytes == [0x43, 0, 0, 0, 8, 0x3f, 0x20, 0xe4, 0])
  }

  @Test func `A query and its parameters arrive in the client's encoding`() throws {
    var decoder = FrontendDecoder()
    decoder.phase = .session
    decoder.encoding = try ClientEncoding(named: "latin1")
    decoder.append([0x51, 0, 0, 0, 6, 0xe4, 0])
    #expect(try decoder.nextMessage() == .query("ä"))
    #expect(
      try WireValue.decode([0xe4], as: .text, format: .binary, .standard, encoding: decoder.encoding) == .text("ä"))
    #expect(
      try WireValue.decode([0x31], as: .int4, format: .text, .standard, encoding: decoder.encoding) == .integer(1))
  }
}

/// The keys of PostgreSQL 15's verifiers say what it makes of these passwords.
@Suite struct SASLprepTests {
  @Test(arguments: [
    ("pencil", "pencil"), ("I\u{ad}X", "IX"), ("\u{2168}", "IX"), ("\u{aa}", "a"), ("e\u{301}", "\u{e9}"),
    ("ﬁ½", "fi1\u{2044}2"), ("\u{17f}\u{307}", "\u{1e61}"), ("ａｂｃ", "abc"), ("A\u{a0}b\u{3000}", "A b "),
    // Not allowed, hence as it was typed: Unicode 3.2 had no such character; right to left and left to right are mixed.
    ("\u{2168}\u{1f600}", "\u{2168}\u{1f600}"), ("\u{627}\u{ff11}", "\u{627}\u{ff11}"),
  ])
  func `A password has one form, whatever it was typed with`(typed: String, prepared: String) {
    #expect(SASLprep.prepare(typed) == Array(prepared.utf8))
  }
}

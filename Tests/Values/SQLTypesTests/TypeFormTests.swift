import SQLTypes
import Testing

@Suite("Types with a form of their own")
struct TypeFormTests {
  private func roundTrip(_ text: String, _ type: SQLType) throws -> String? {
    TypeOutput.text(try TypeInput.parse(text, as: type, context: .standard), as: type, context: .standard)
  }

  @Test(
    "network addresses are read and printed as by PostgreSQL",
    arguments: [
      ("192.168.1.5/24", "192.168.1.5/24"), ("10.0.0.1/32", "10.0.0.1"), ("::ffff:1.2.3.4", "::ffff:1.2.3.4"),
      ("2001:DB8:0:0:1:0:0:1", "2001:db8::1:0:0:1"), ("::", "::"), ("1::/16", "1::/16"),
    ])
  func addresses(text: String, printed: String) throws {
    #expect(try roundTrip(text, .inet) == printed)
  }

  @Test("addresses sort by network, then by the length of the prefix, then by the whole address")
  func addressOrder() throws {
    let sorted = ["10.0.0.0/8", "10.5.0.0/8", "10.0.0.0/16", "10.0.0.1", "10.1.0.0/16", "::1"]
    let stored = try sorted.map { try TypeInput.parse($0, as: .inet, context: .standard).blobValue ?? [] }
    for (one, next) in zip(stored, stored.dropFirst()) { #expect(one.lexicographicallyPrecedes(next)) }
  }

  @Test(
    "ranges have one form for the same values",
    arguments: [
      ("[1,5]", "int4range", "[1,6)"), ("(1,2)", "int4range", "empty"), ("(,5]", "int8range", "(,6)"),
      ("[1.50,2.0]", "numrange", "[1.50,2.0]"), ("[-12.5,0)", "numrange", "[-12.5,0)"),
      ("[2020-01-01 10:00, 2020-01-02)", "tsrange", "[\"2020-01-01 10:00:00\",\"2020-01-02 00:00:00\")"),
      ("[2020-02-28,2020-02-29]", "daterange", "[2020-02-28,2020-03-01)"),
    ])
  func ranges(text: String, name: String, printed: String) throws {
    #expect(try roundTrip(text, try #require(SQLType.named(name))) == printed)
  }

  @Test("stored ranges of numeric sort like the ranges")
  func rangeOrder() throws {
    let sorted = [
      "empty", "(,1)", "[-100,1)", "[-12,1)", "[-1.5,1)", "[0,1)", "[0.05,1)", "[0.5,1)", "(0.5,1)", "[7,20)",
    ]
    let stored = try sorted.map { try TypeInput.parse($0, as: .numrange, context: .standard).blobValue ?? [] }
    for (one, next) in zip(stored, stored.dropFirst()) { #expect(one.lexicographicallyPrecedes(next)) }
  }

  @Test("a type that users define travels as an argument")
  func argument() throws {
    let labels = [EnumForm.Label(name: "it's $1", position: 1), EnumForm.Label(name: "b", position: 2)]
    let mood = UserType(
      oid: 16_400, arrayOID: 16_401, name: "mood", displayName: "mood", category: .enumeration,
      form: EnumForm(name: "mood", labels: labels)
    ).type
    let pair = UserType(
      oid: 16_402, arrayOID: 16_403, name: "pair", displayName: "pair", category: .composite,
      form: CompositeForm(attributes: [.init(name: "m", type: mood), .init(name: "n", type: .int4)])
    ).type
    let digits = Array(try #require(pair.arrayType).argument.dropFirst(2).dropLast())
    let bytes = stride(from: 0, to: digits.count, by: 2).compactMap { UInt8(String(digits[$0...$0 + 1]), radix: 16) }
    let read = try #require(SQLType(argument: bytes))
    #expect(read.displayName == "pair[]")
    #expect(TypeOutput.text(.text("{\"(1,5)\"}"), as: read, context: .standard) == "{\"(\\\"it's $1\\\",5)\"}")
  }

  @Test("parts of arrays")
  func arrayParts() throws {
    let array = try ArrayText.parse("{1,2,3,4}")
    #expect(ArrayText.text(array.slice([(2, 3)])) == "{2,3}")
    #expect(ArrayText.text(array.slice([(5, nil)])) == "{}")
    #expect(ArrayText.text(try array.assigning("9", at: [6])) == "{1,2,3,4,NULL,9}")
    #expect(ArrayText.text(try ArrayText.Elements([]).assigning("9", at: [2])) == "[2:2]={9}")
    #expect(ArrayText.text(try ArrayText.parse("{{1,2},{3,4}}").slice([(1, 2), (2, 2)])) == "{{2},{4}}")
  }
}

import SQLTypes
import SQLite
import Testing

/// Tablets store these keys: the numbers must never change.
@Suite struct IndexKeysTests {
  @Test func `A document has a key for each scalar with its path, and for the names that ? finds`() {
    let document = #"{"a": [1.50, "x"]}"#
    #expect(IndexKeys.document(document, withNames: false) == [595_939_042, 1_563_316_557])
    #expect(IndexKeys.document(document, withNames: true) == [595_939_042, 1_563_316_557, 3_167_079_345])
    #expect(IndexKeys.name("a") == 3_167_079_345)
    #expect(IndexKeys.document(#"["x"]"#, withNames: true) == [3_167_039_702, 3_167_249_568])
    #expect(IndexKeys.document("{}", withNames: true) == [])
  }

  @Test func `A document has all keys of those that it contains`() {
    let whole = Set(
      IndexKeys.document(#"{"a": {"b": [1, {"c": "q\"uote"}]}, "d": null, "e": [], "f": true}"#, withNames: true))
    for part in [
      #"{"a": {"b": [1]}}"#, #"{"a": {"b": [{"c": "q\"uote"}]}}"#, #"{"d": null, "f": true}"#, #"{"e": []}"#, "{}",
    ] {
      #expect(whole.isSuperset(of: IndexKeys.document(part, withNames: true)), "\(part)")
    }
    #expect(!whole.isSuperset(of: IndexKeys.document(#"{"b": [1]}"#, withNames: true)))
    #expect(
      Set(IndexKeys.document(#"["x", 1]"#, withNames: true)).isSuperset(of: IndexKeys.document("1", withNames: true)))
  }

  @Test func `An array has a key for each element, equal for equal numbers`() throws {
    #expect(try IndexKeys.array("{22,1,NULL,1}", .int4Array) == [3_170_737_572, 4_270_900_468])
    #expect(try IndexKeys.array("{1.50,1.5}", .numericArray) == [267_201_043])
    #expect(try IndexKeys.array("{}", .textArray) == [])
    #expect(try IndexKeys.array("{t,f}", .boolArray) == [0])
  }
}

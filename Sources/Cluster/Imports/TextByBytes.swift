// Every file of this target compares and searches text by its bytes: see String+Bytes.swift.
@_exported import SQLTypes

extension ImportFailure {
  /// The import keeps names as keys of dictionaries, which take `é` and `e` + U+0301 for one key.
  static func refuseEquivalent(names: [String]) throws {
    var seen: Set<String> = []
    for name in names where !seen.insert(name).memberAfterInsert.utf8.elementsEqual(name.utf8) {
      throw ImportFailure("two objects are named \(name), in different Unicode normalization forms. Rename one of them")
    }
  }
}

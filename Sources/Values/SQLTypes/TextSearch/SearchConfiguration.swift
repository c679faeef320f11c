/// Which dictionaries get the tokens of each kind (manual, 12.7).
package struct SearchConfiguration: Sendable, Equatable {
  package var oid: UInt32
  /// The oids of the dictionaries, in the order in which they are asked. A kind without any is not indexed.
  package var dictionaries: [TokenKind: [UInt32]] = [:]

  package init(_ language: SearchLanguage) {
    oid = language.oid
    for kind in TokenKind.allCases { dictionaries[kind] = kind.language(in: language).map { [$0.dictionary.oid] } }
  }

  /// - Parameter mapping: see `mapping`.
  package init(oid: UInt32, mapping: some StringProtocol) {
    self.oid = oid
    for (kind, list) in zip(TokenKind.allCases, mapping.split(separator: ",", omittingEmptySubsequences: false))
    where !list.isEmpty {
      dictionaries[kind] = list.split(separator: "+").compactMap { UInt32($0) }
    }
  }

  /// The form in the catalog and in tablets' SQL: for each kind its dictionaries, as in `3765,14100+3765,,…`.
  package var mapping: String {
    TokenKind.allCases.map { (dictionaries[$0] ?? []).map(String.init).joined(separator: "+") }.joined(separator: ",")
  }
}

/// Users' configurations as a constant in SQL, because shards do not read the catalog.
package struct SearchConfigurationList {
  /// Letters, digits and punctuation that need no escapes.
  package let text: String

  package init(text: String) { self.text = text }

  package init(_ configurations: [SearchConfiguration]) {
    text = configurations.map { Self.mark(of: $0.oid) + $0.mapping }.joined()
  }

  /// - Parameter names: with their schemas, as the setting `default_text_search_config` has them.
  package init(names: [(oid: UInt32, name: String)]) {
    text = names.map { Self.mark(of: $0.oid) + Self.encoded($0.name) }.joined()
  }

  /// What stands before a configuration's entry.
  package static func mark(of oid: UInt32) -> String { ";ts\(oid)=" }

  private static func encoded(_ name: String) -> String { name.utf8.map { String($0) }.joined(separator: ".") }

  private var entries: [(oid: UInt32, value: Substring)] {
    text.split(separator: ";").compactMap { entry in
      let parts = entry.dropFirst(2).split(separator: "=", omittingEmptySubsequences: false)
      return parts.count == 2 ? UInt32(parts[0]).map { ($0, parts[1]) } : nil
    }
  }

  package func configuration(_ oid: Int64) -> SearchConfiguration? {
    entries.first { $0.oid == oid }.map { SearchConfiguration(oid: $0.oid, mapping: $0.value) }
  }

  package func oid(named name: String) -> UInt32? {
    let wanted = Self.encoded(name)
    return entries.first { $0.value == wanted }?.oid
  }
}

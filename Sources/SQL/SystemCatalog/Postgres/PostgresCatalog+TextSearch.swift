import SQLPlanner
import SQLTypes

// pg_ts_config and its kin. All their objects are built in.
extension PostgresCatalog {
  private static let parser: UInt32 = 3722
  private static let templates: KeyValuePairs<String, UInt32> = ["simple": 3727, "snowball": 13_150]

  private func named(_ prefix: String, _ name: String, _ oid: UInt32, _ more: CatalogRow = [:]) -> CatalogRow {
    var row: CatalogRow = [
      "oid": .oid(oid), prefix + "name": .name(name), prefix + "namespace": .oid(CatalogOID.catalogSchema),
    ]
    row.add(more)
    return row
  }

  func searchParsers() -> [CatalogRow] { [named("prs", "default", Self.parser)] }

  func searchTemplates() -> [CatalogRow] { Self.templates.map { named("tmpl", $0, $1) } }

  func searchConfigurations() -> [CatalogRow] {
    SearchLanguage.all.map {
      named("cfg", $0.name, $0.oid, ["cfgowner": .oid(CatalogOID.bootstrapOwner), "cfgparser": .oid(Self.parser)])
    }
  }

  func searchDictionaries() -> [CatalogRow] {
    SearchLanguage.all.map {
      let template = Self.templates[$0 == .simple ? 0 : 1].value
      return named(
        "dict", $0.dictionary.name, $0.dictionary.oid,
        ["dictowner": .oid(CatalogOID.bootstrapOwner), "dicttemplate": .oid(template)])
    }
  }

  func searchMappings() -> [CatalogRow] {
    SearchLanguage.all.flatMap { configuration in
      TokenKind.allCases.compactMap { kind -> CatalogRow? in
        guard let dictionary = kind.language(in: configuration)?.dictionary.oid else { return nil }
        return [
          "mapcfg": .oid(configuration.oid), "maptokentype": .number(kind.rawValue), "mapseqno": .number(1),
          "mapdict": .oid(dictionary),
        ]
      }
    }
  }
}

import Metadata
import SQLPlanner
import SQLTypes

// pg_ts_config and its kin. Only configurations can be defined by users.
extension PostgresCatalog {
  private static let parser: UInt32 = 3722
  private static let templates: KeyValuePairs<String, UInt32> = ["simple": 3727, "snowball": 13_150]

  static let unaccentTemplate: UInt32 = 14_099

  /// The extension, if it is installed.
  var unaccent: [ExtensionDefinition] { image.extensions.values.filter { $0.name == "unaccent" } }

  private func named(
    _ prefix: String, _ name: String, _ oid: UInt32, in schema: UInt32 = CatalogOID.catalogSchema,
    _ more: CatalogRow = [:]
  ) -> CatalogRow {
    var row: CatalogRow = [
      "oid": .oid(oid), prefix + "name": .name(name), prefix + "namespace": .oid(schema),
    ]
    row.add(more)
    return row
  }

  func searchParsers() -> [CatalogRow] { [named("prs", "default", Self.parser)] }

  func searchTemplates() -> [CatalogRow] {
    Self.templates.map { named("tmpl", $0, $1) }
      + unaccent.map { named("tmpl", $0.name, Self.unaccentTemplate, in: $0.schemaID.rawValue) }
  }

  func searchConfigurations() -> [CatalogRow] {
    SearchLanguage.all.map {
      named("cfg", $0.name, $0.oid, ["cfgowner": .oid(CatalogOID.bootstrapOwner), "cfgparser": .oid(Self.parser)])
    }
      + names.searchConfigurations.map {
        named(
          "cfg", $0.shownName, $0.id.rawValue, in: $0.schemaID.rawValue,
          ["cfgowner": .oid($0.ownerID.rawValue), "cfgparser": .oid(Self.parser)])
      }
  }

  func searchDictionaries() -> [CatalogRow] {
    SearchLanguage.all.map {
      let template = Self.templates[$0 == .simple ? 0 : 1].value
      return named(
        "dict", $0.dictionary.name, $0.dictionary.oid,
        ["dictowner": .oid(CatalogOID.bootstrapOwner), "dicttemplate": .oid(template)])
    }
      + unaccent.map {
        named(
          "dict", $0.name, SearchLanguage.unaccentOID, in: $0.schemaID.rawValue,
          ["dictowner": .oid($0.ownerID.rawValue), "dicttemplate": .oid(Self.unaccentTemplate)])
      }
  }

  func searchMappings() -> [CatalogRow] {
    let all =
      SearchLanguage.all.map { SearchConfiguration($0) } + names.searchConfigurations.compactMap(\.searchConfiguration)
    return all.flatMap { configuration in
      TokenKind.allCases.flatMap { kind in
        (configuration.dictionaries[kind] ?? []).enumerated().map { place, dictionary -> CatalogRow in
          [
            "mapcfg": .oid(configuration.oid), "maptokentype": .number(kind.rawValue), "mapseqno": .number(place + 1),
            "mapdict": .oid(dictionary),
          ]
        }
      }
    }
  }
}

import Metadata
import SQLTypes

// The text search configurations that users have defined.
extension SessionNames {
  package var searchConfigurations: [FunctionDefinition] {
    image.functions(named: FunctionDefinition.searchKind).filter {
      $0.kind == FunctionDefinition.searchKind && image.schemas[$0.schemaID] != nil
    }
  }

  /// nil if there is none, or if the search path finds a built-in one first.
  package func searchConfiguration(named text: String) -> FunctionDefinition? {
    guard let parts = try? RelationNames.parts(text), let name = parts.last else { return nil }
    let known = searchConfigurations.filter { $0.shownName == name }
    for schema in parts.count > 1 ? [parts[parts.count - 2]] : searchPath {
      if schema == "pg_catalog", SearchLanguage.all.contains(where: { $0.name == name }) { return nil }
      if let found = known.first(where: { schemaName($0.schemaID) == schema }) { return found }
    }
    return nil
  }

  package func qualifiedName(of configuration: FunctionDefinition) -> String {
    Quoting.name(schemaName(configuration.schemaID)) + "." + Quoting.name(configuration.shownName)
  }

  /// As `regconfig` and `regdictionary` print it; nil for a built-in object whose name alone finds it.
  func searchObjectName(_ oid: UInt32) -> String? {
    if oid == SearchLanguage.unaccentOID {
      let schema = image.extensions.values.first { $0.name == "unaccent" }.map { schemaName($0.schemaID) }
      return schema.flatMap { searchPath.contains($0) ? nil : Quoting.name($0) + ".unaccent" }
    }
    if let builtIn = SearchLanguage.all.first(where: { $0.oid == oid }) {
      return searchConfiguration(named: builtIn.name) == nil ? nil : "pg_catalog." + builtIn.name
    }
    guard let own = routine(oid), own.kind == FunctionDefinition.searchKind else { return nil }
    let short = Quoting.name(own.shownName)
    return searchConfiguration(named: short)?.id == own.id ? short : qualifiedName(of: own)
  }
}

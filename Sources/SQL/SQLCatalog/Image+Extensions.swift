import Metadata
import SQLTree
import SQLTypes

extension FunctionCatalog {
  /// The operators and aggregates of `citext` for `SQLType.asciiCitext`.
  static let asciiSignatures = FunctionCatalog.standard.functions.filter { $0.argumentTypes.contains(.citext) }.map {
    signature in
    var implementation = signature.implementation
    if case .inline(let sql) = implementation { implementation = .inline(sql.replacing("PG_CITEXT", with: "NOCASE")) }
    return FunctionSignature(
      kind: signature.kind, name: signature.name, argumentTypes: signature.argumentTypes.map(\.withASCIILetters),
      resultType: signature.resultType.withASCIILetters, isStrict: signature.isStrict, volatility: signature.volatility,
      implementation: implementation, parts: signature.parts, featureLevel: FeatureLevel.revisedFunctions)
  }
}

extension Image {
  /// false if the database's keys or indexes may depend on how `citext`, `pg_trgm` and routines treated letters before feature level 29.
  package func hasRevisedExtensions(_ databaseID: ObjectID?) -> Bool {
    featureLevel >= FeatureLevel.revisedFunctions
      && databaseID.map { isFormer($0, listedIn: "sql.former_letters") } != true
  }

  /// Whether `citext` and `pg_trgm` know only ASCII letters in the database.
  package func hasASCIIExtensions(_ databaseID: ObjectID?) -> Bool {
    properties(of: databaseID).characterClasses != nil && hasRevisedExtensions(databaseID)
  }

  /// The type that a name of `SQLType.named` means if its extension is installed in this schema.
  package func extensionType(_ type: SQLType, in schemaID: ObjectID) -> SQLType {
    hasASCIIExtensions(containers(of: schemaID).last) ? type.withASCIILetters : type
  }

  /// Whether installing the extension has made the type known.
  package func belongs(_ type: SQLType, to installed: ExtensionDefinition) -> Bool {
    type.extensionName == installed.name
      && SQLType.named(type.entry?.name ?? "").map { extensionType($0, in: installed.schemaID) } == type
  }
}

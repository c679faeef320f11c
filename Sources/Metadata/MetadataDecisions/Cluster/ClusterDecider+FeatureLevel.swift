import Metadata
import SQLTypes

extension ClusterDecider {
  func raiseFeatureLevel(_ requested: UInt32?) throws(Rejection) {
    let level = requested ?? decision.understood
    guard level <= decision.understood else {
      throw Rejection(
        .featureNotSupported, "the leader understands feature level \(decision.understood), not \(level)",
        hint: "Run a newer version of kunlog.")
    }
    guard level > decision.image.featureLevel else { return }
    guard !FeatureLevel.isBetweenReleases(level) else {
      throw Rejection(
        .invalidParameterValue, "no release has feature level \(level)",
        hint: "Choose one of the levels \(FeatureLevel.released.map { String($0) }.joined(separator: ", ")).")
    }
    let bringsEpochs = decision.image.featureLevel < FeatureLevel.epochs && level >= FeatureLevel.epochs
    if decision.image.featureLevel < FeatureLevel.revisedFunctions, level >= FeatureLevel.revisedFunctions {
      noteFormerObjects()
    }
    if decision.image.featureLevel < FeatureLevel.closedSchemas, level >= FeatureLevel.closedSchemas {
      let own = decision.image.schemas.values.filter { $0.name != "public" && $0.session == nil }.map(\.id)
      list(own.filter { !$0.isSystemSchema && decision.image.isOpen($0) }, in: "sql.former_schemas")
    }
    decision.emit(.featureLevelRaised(level))
    if bringsEpochs { try EpochDecider(decision).beginAll() }
  }

  /// Records what keeps its former behavior, because stored values depend on it. The planner reads these settings.
  private func noteFormerObjects() {
    let image = decision.image
    let former = FormerFunctionUsers(image)
    if storesOIDs { decision.emit(.settingChanged(name: "sql.former_oids", value: "on")) }
    let keys = image.indexes.values.filter { $0.isUnique && image.keyTypes(of: $0).contains(where: \.hasSpellings) }
    list(keys.map(\.id), in: "sql.former_keys")
    list(image.attachments { $0.rule != nil }.map(\.id), in: "sql.former_rules")
    // Their stored lexemes have all letters in lower case: see `LetterRules`.
    list(databasesWithASCIILetters, in: "sql.former_searches")
    if storesLatin1 { decision.emit(.settingChanged(name: "sql.former_latin1", value: "on")) }
    list(Array(former.routines), in: "sql.former_routines")
    list(Array(former.databases), in: "sql.former_text_functions")
    list(Array(former.databasesWithFormerLetters.union(databasesWithASCIILetters)), in: "sql.former_letters")
  }

  private func list(_ ids: [ObjectID], in setting: String) {
    guard !ids.isEmpty else { return }
    decision.emit(
      .settingChanged(name: setting, value: ids.sorted().map { String($0.rawValue) }.joined(separator: ",")))
  }

  private var databasesWithASCIILetters: [ObjectID] {
    decision.image.databases.keys.filter { decision.image.properties(of: $0).characterClasses != nil }
  }

  /// See `Latin1Bytes`, and `MySQLType.encoded` for the place of the collation.
  private var storesLatin1: Bool {
    decision.image.tables.values.flatMap(\.options).contains { name, value in
      name.hasPrefix(TableDefinition.mysqlOptionPrefix + "column.")
        && value.split(separator: ",").dropFirst(4).first?.hasPrefix("latin1") == true
    }
  }

  private var storesOIDs: Bool {
    decision.image.tables.values.contains { table in
      table.columns.contains { $0.type.hasPart { $0 == .oid || $0.isRegistered } }
    }
  }
}

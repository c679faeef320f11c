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
    let bringsEpochs = decision.image.featureLevel < FeatureLevel.epochs && level >= FeatureLevel.epochs
    if decision.image.featureLevel < FeatureLevel.revisedFunctions, level >= FeatureLevel.revisedFunctions, storesOIDs {
      // The planner reads it: see `Image.hasFormerOIDs`.
      decision.emit(.settingChanged(name: "sql.former_oids", value: "on"))
    }
    if decision.image.featureLevel < FeatureLevel.keysByValue, level >= FeatureLevel.keysByValue { noteFormerObjects() }
    if decision.image.featureLevel < FeatureLevel.exactValues, level >= FeatureLevel.exactValues {
      // Their stored lexemes have all letters in lower case: see `LetterRules`.
      let image = decision.image
      list(image.databases.keys.filter { image.properties(of: $0).characterClasses != nil }, in: "sql.former_searches")
      list(routinesOfStoredValues, in: "sql.former_routines")
    }
    decision.emit(.featureLevelRaised(level))
    if bringsEpochs { try EpochDecider(decision).beginAll() }
  }

  /// See `Image.isFormerKey` and `isFormerRule`.
  private func noteFormerObjects() {
    let image = decision.image
    let keys = image.indexes.values.filter { $0.isUnique && image.keyTypes(of: $0).contains(where: \.hasSpellings) }
    list(keys.map(\.id), in: "sql.former_keys")
    list(image.allAttachments.filter { $0.rule != nil }.map(\.id), in: "sql.former_rules")
  }

  /// The routines that indexes and generated columns may call, directly or not. They keep the former built-in functions.
  private var routinesOfStoredValues: [ObjectID] {
    let image = decision.image
    let expressions = image.indexes.values.flatMap { $0.parts.map(\.expression) + [$0.options.condition] }
    var texts = expressions.compactMap { $0?.expression }
    texts += image.tables.values.flatMap(\.columns).filter(\.isGenerated).compactMap(\.defaultExpression)
    func words(_ text: String) -> [Substring] { text.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" } }
    var found: Set<ObjectID> = []
    while let text = texts.popLast() {
      let mentioned = Set(words(text))
      for routine in image.functions.values where routine.isRoutine && mentioned.isSuperset(of: words(routine.name)) {
        if found.insert(routine.id).inserted { texts.append(routine.body) }
      }
    }
    return Array(found)
  }

  private func list(_ ids: [ObjectID], in setting: String) {
    guard !ids.isEmpty else { return }
    decision.emit(
      .settingChanged(name: setting, value: ids.sorted().map { String($0.rawValue) }.joined(separator: ",")))
  }

  private var storesOIDs: Bool {
    decision.image.tables.values.contains { table in
      table.columns.contains { $0.type.hasPart { $0 == .oid || $0.isRegistered } }
    }
  }
}

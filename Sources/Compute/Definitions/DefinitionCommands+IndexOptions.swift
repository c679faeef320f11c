import Execution
import Metadata
import SQLTree
import SQLTypes

/// WITH (…) of an index, and ALTER INDEX … SET or RESET.
extension DefinitionCommands {
  func alterIndexOptions(_ statement: AlterTableStatement, text: String) async throws(SQLError) {
    guard case .index(let index) = try session.catalog.relation(statement.name, text: text) else {
      throw SQLError(.wrongObjectType, "\"\(statement.name.name)\" is not an index")
    }
    try session.catalog.checkOwner(of: .index(index))
    for option in statement.set + statement.reset where option.name != "global" {
      throw SQLError(.featureNotSupported, "changing parameter \"\(option.name)\" of an index is not supported")
    }
    // SET STATISTICS has no effect.
    guard !statement.set.isEmpty || !statement.reset.isEmpty else { return }
    var set: [String: String] = [:]
    for option in statement.set { set[option.name] = try indexParameter(option) }
    try await session.append([.setTableOptions(index.id, set: set, reset: Set(statement.reset.map(\.name)))])
    session.image.indexes[index.id].map(noteIfLocal)
  }

  /// The value as the catalog stores it.
  func indexParameter(_ option: DefinitionOption) throws(SQLError) -> String {
    let text = option.value == .none ? "true" : option.value.text
    guard option.name == "global" else { return text }
    guard let value = try? TypeInput.parse(text, as: .bool, context: .standard) else {
      throw SQLError(.invalidParameterValue, "invalid value for boolean option \"global\": \(text)")
    }
    return "\(value == .boolean(true))"
  }

  /// Says why an index of a split table stays local in spite of its option.
  func noteIfLocal(_ index: IndexDefinition) {
    let image = session.image
    guard index.options.isGlobal == true, image.isSplit(index.tableID),
      let obstacle = GlobalIndexes(image).obstacle(to: index, splitBy: image.pieceKey(of: index.tableID)?.column)
    else { return }
    session.report(.warning(.warning, "the index stays local: \(obstacle)"))
  }
}

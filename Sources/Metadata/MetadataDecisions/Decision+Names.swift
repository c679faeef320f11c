import Metadata
import SQLTypes

extension Decision {
  /// A free relation name. `taken`: further names in use.
  func chosenRelationName(
    _ first: String, _ second: String?, _ label: String, in schemaID: ObjectID, taken: Set<ExactText> = []
  ) -> String {
    GeneratedName.firstFree(first, second, label) { name in
      image.relationNames[RelationKey(schemaID: schemaID, name: name)] != nil || taken.contains(name)
    }
  }

  /// Column names joined by underscores, as in the names of indexes (`ChooseIndexNameAddition`).
  static func nameAddition(_ columns: [String]) -> String {
    var text = ""
    for column in columns {
      if !text.isEmpty { text += "_" }
      text += column
      if text.utf8.count >= nameLengthLimit + 1 { break }
    }
    return GeneratedName.clipped(text, nameLengthLimit)
  }
}

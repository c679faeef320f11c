/// What CREATE STATISTICS defines. It is attached to its table, but its name belongs to a schema. The planner does not read it.
package struct StatisticsObject: Sendable, Hashable {
  package static let allKinds = ["ndistinct", "dependencies", "mcv"]

  package var schemaID: ObjectID
  package var ownerID: ObjectID
  /// None for a single expression.
  package var kinds: [String] = []
  /// In the table's order.
  package var columns: [String] = []
  /// SQL texts.
  package var expressions: [String] = []
  /// SET STATISTICS; -1 is the default.
  package var target: Int32 = -1

  package init(schemaID: ObjectID, ownerID: ObjectID) { (self.schemaID, self.ownerID) = (schemaID, ownerID) }
}

extension Attachment {
  /// Setting it keeps its schema and its owner among the dependencies.
  package var statisticsObject: StatisticsObject? {
    get { if case .statisticsObject(let object) = content { object } else { nil } }
    set {
      guard let new = newValue, let old = statisticsObject else { return }
      dependencies = [new.schemaID, new.ownerID] + dependencies.filter { $0 != old.schemaID && $0 != old.ownerID }
      content = .statisticsObject(new)
    }
  }
}

extension Image {
  /// By id.
  package func statisticsObjects(in schema: ObjectID) -> [Attachment] {
    attachments.values.joined().filter { $0.statisticsObject?.schemaID == schema }.sorted { $0.id < $1.id }
  }

  /// The one in the first of these schemas that has the name.
  package func statisticsObject(named name: String, in schemas: [ObjectID]) -> Attachment? {
    schemas.flatMap(statisticsObjects).first { $0.name == name }
  }
}

/// Names for the ids in the texts of events.
package protocol EventNames {
  subscript(id: ObjectID) -> String { get }
  subscript(id: NodeID) -> String { get }
  subscript(id: TabletID) -> String { get }
}

/// The end of the text of an event that may have a reason.
func because(_ reason: String) -> String { reason.isEmpty ? "" : ": \(reason)" }

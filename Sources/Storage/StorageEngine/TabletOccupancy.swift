/// How well a tablet uses its file.
package struct TabletOccupancy: Sendable, Equatable {
  package var fileBytes: Int
  /// The part of it that rows and indexes take, from 0 to 1. An estimate.
  package var fill: Double
  /// Whether large rows slow down the searches of its key: see `TabletSchema.Layout`.
  package var needsHeap = false

  package init(fileBytes: Int, fill: Double) { (self.fileBytes, self.fill) = (fileBytes, fill) }
}

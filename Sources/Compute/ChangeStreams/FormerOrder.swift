import StorageEngine
import StorageModel

extension ChangeLabel {
  /// Stands in for the label of a tablet's next change in an older log, which has no order between tablets. Tablets take turns with
  /// deletes, updates and inserts, so that a row that moves leaves before it arrives.
  mutating func continueInFormerOrder(with kind: ChangeFormat.Kind) {
    let turn: UInt64 = kind == .delete ? 0 : kind == .update ? 1 : 2
    while sequence % 3 != turn { sequence += 1 }
  }
}

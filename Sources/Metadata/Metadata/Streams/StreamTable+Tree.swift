import SQLTypes

// Slots and imports in the image's tree.
extension StreamTable {
  package var treeNode: ImageNode {
    .folder {
      [
        ImageEntry("slots", .folder { sortedSlots.map { ImageEntry($0.name, .text($0.text)) } }),
        ImageEntry("imports", .folder { sortedImports.map { ImageEntry($0.plan.name, .text($0.text)) } }),
      ]
    }
  }
}

extension ReplicationSlot {
  /// Its state, for people.
  package var text: String {
    if let invalidation { return "invalid: \(invalidation)" }
    return (position == nil ? "being created" : "at \(LSNText.text(confirmedLSN))") + (isTemporary ? ", temporary" : "")
      + (holder.map { ", used by process \($0.processID) of node \($0.session.nodeID)" } ?? "")
  }
}

extension Import {
  /// Its state, for people.
  package var text: String {
    let resync = tablesToResync.isEmpty ? "" : ", resync of \(tablesToResync.joined(separator: ", ")) requested"
    let proved = proof.map { ", proof: \($0.text)" } ?? ""
    return "from \(plan.source) into \(plan.database), \(phase.rawValue)" + (isPaused ? ", paused" : "")
      + (request.map { ", \($0.rawValue) requested" } ?? "")
      + "\(resync)\(proved)\(problem.isEmpty ? "" : ": ")\(problem)"
  }
}

extension Import.Proof {
  /// For people.
  package var text: String {
    "\(rows) row\(rows == 1 ? "" : "s") of \(tables) table\(tables == 1 ? "" : "s") equal at \(position) "
      + "(checksum \(String(rowsChecksum, radix: 16)), schema \(String(schemaChecksum, radix: 16)), marker \(marker))"
  }
}

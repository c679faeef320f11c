/// The comparison of an audit file with its chain and its anchors.
package struct AuditFileCheck: Sendable {
  /// How many lines are intact, and how many of those no anchor protects.
  package private(set) var lines = 0
  package private(set) var unanchoredLines = 0
  package private(set) var problem: String?
  /// After the whole lines, and their length.
  private(set) var chain: AuditChain
  private(set) var bytes = 0

  package init(file: String, _ content: [UInt8], anchors: [AuditAnchor]) {
    let hashes = Dictionary(grouping: anchors, by: \.lines)
    var rest = content[...]
    chain = AuditChain(file: file)
    while problem == nil, let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
      if !chain.accepts(rest[...end]) {
        problem = "line \(chain.lines) was changed, or does not follow the line before it"
      } else if hashes[chain.lines]?.allSatisfy({ $0.hash == chain.hash }) == false {
        problem = "lines up to \(chain.lines) were rewritten: the metadata log has another hash for them"
      } else {
        lines += 1
      }
      (rest, bytes) = (rest[(end + 1)...], end + 1)
    }
    guard problem == nil else { return }
    let anchored = hashes.keys.max() ?? 0
    if lines < anchored {
      problem = "it is cut off: it has \(lines) of \(anchored) lines"
    } else if let final = anchors.first(where: \.isFinal), lines > final.lines || !rest.isEmpty {
      problem = "text was added after its last line, \(final.lines)"
    } else {
      // The rest may be a line that is being written, or that a power cut has torn.
      unanchoredLines = lines - anchored
    }
  }
}

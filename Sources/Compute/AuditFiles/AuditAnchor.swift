/// What the metadata log knows of an audit file: the text of a note.
package struct AuditAnchor: Sendable, Equatable {
  package static let topic = "access audit"

  package var file: String
  package var lines: Int
  /// That of the last of the lines.
  package var hash: String
  /// How many further lines the file has refused, for instance on a full disk.
  package var lostLines: Int
  /// No line follows.
  package var isFinal: Bool
  /// In hexadecimal. A restored cluster has the anchors of its origin, but not the files.
  package var cluster: String

  package init(file: String, _ chain: AuditChain, lostLines: Int = 0, isFinal: Bool = false, cluster: String) {
    (self.file, lines, hash) = (file, chain.lines, chain.hash)
    (self.lostLines, self.isFinal, self.cluster) = (lostLines, isFinal, cluster)
  }

  package init?(_ text: String) {
    var values: [Substring: String] = [:]
    for word in text.split(separator: " ") {
      if case let parts = word.split(separator: "="), parts.count == 2 { values[parts[0]] = String(parts[1]) }
    }
    guard let file = values["file"], let lines = values["lines"].flatMap(Int.init), let hash = values["hash"],
      let lost = values["lost"].flatMap(Int.init), let isFinal = values["final"].flatMap(Bool.init),
      let cluster = values["cluster"]
    else { return nil }
    (self.file, self.lines, self.hash) = (file, lines, hash)
    (lostLines, self.isFinal, self.cluster) = (lost, isFinal, cluster)
  }

  package var text: String {
    "file=\(file) lines=\(lines) hash=\(hash) lost=\(lostLines) final=\(isFinal) cluster=\(cluster)"
  }
}

extension GTIDSet {
  /// Reads a set as MySQL shows it, also an empty one and `gtid_owned`. Tagged GTIDs are left out: no wrapper writes any.
  package init?(ofServer text: String) {
    let items = text.split { $0 == "," || $0.isWhitespace }.compactMap { item -> String? in
      let parts = item.split(separator: ":" as Character)
      let ranges = parts.dropFirst().prefix { $0.first?.isNumber == true }.map { $0.prefix { $0 != "#" } }
      return parts.count > 1 && ranges.isEmpty ? nil : (parts.prefix(1) + ranges).joined(separator: ":")
    }
    guard !items.isEmpty else {
      self.init()
      return
    }
    self.init(items.joined(separator: ","))
  }
}

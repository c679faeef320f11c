// Below feature level 29, logs and commands have a property as an option with a name and a text. The events of properties and
// publications are then `AttachmentSet` and `AttachmentDropped`.

extension Attachment {
  /// The attachment in the form that a cluster of this feature level records.
  package func written(at featureLevel: UInt32) -> Attachment {
    var attachment = self
    attachment.isTyped = featureLevel >= FeatureLevel.typedProperties && topic != nil
    // The text form loses some columns of statistics, and the leader does not decode its own records.
    if !attachment.isTyped, let read = property.flatMap({ Property(option: $0.name, text: $0.optionText) }) {
      attachment.content = .property(read)
    }
    return attachment
  }

  /// The event that drops it in a cluster of this feature level.
  package func removal(at featureLevel: UInt32) -> Event {
    let attachment = written(at: featureLevel)
    return .attachment(attachment.isTyped ? .dropped(attachment) : .drop(id, parentID: parentID))
  }
}

extension Event {
  /// The event as the newest feature level would record it, which is how audits show it.
  package var typed: Event {
    switch self {
    case .attachment(.set(let attachment)): .attachment(.set(attachment.written(at: FeatureLevel.typedProperties)))
    case .transaction(.definitionsAdded(let id, let events)): .transaction(.definitionsAdded(id, events.map(\.typed)))
    default: self
    }
  }

  /// The kinds by which a filter finds it: its typed kind, and its kind below feature level 29.
  package var searchedKinds: [String] {
    switch self {
    case .attachment(.set(let attachment)) where attachment.topic != nil: [typed.kind, "AttachmentSet"]
    case .attachment(.dropped): [kind, "AttachmentDropped"]
    default: [kind]
    }
  }
}

extension Property {
  /// The value of its option.
  package var optionText: String {
    switch self {
    case .role(.validUntil(let time)): "\(time)"
    case .rowSecurity, .role, .uncheckedReferences, .unlogged, .virtualColumn: "on"
    case .unvalidatedCheck, .inheritance(.ownCheck): "true"
    case .inheritance(.parent(_, let position)), .inheritance(.child(_, let position)): "\(position)"
    case .inheritance(.inheritedColumns(let numbers)): numbers.map(\.description).joined(separator: " ")
    case .statistics(let statistics): statistics.text
    case .replicaIdentity(.index(let id)): "\(id)"
    case .replicaIdentity(let identity): identity.letter
    case .viewDefault(_, let text), .triggerFiring(_, let text), .setting(_, let text), .locale(.collate(let text)),
      .locale(.characterClasses(let text)), .notNullName(_, let text):
      text
    case .locale(.collation(let oid)): "\(oid)"
    case .globalIndex(let state): state.text
    case .claimedRuns(let ranges): ranges.map { "\($0.lowerBound):\($0.upperBound)" }.joined(separator: " ")
    }
  }

  /// nil if the option stands for no property.
  package init?(option name: String, text: String) {
    guard let property = Self.named(name, text) ?? Self.prefixed(name, text) else { return nil }
    self = property
  }

  private static func named(_ name: String, _ text: String) -> Property? {
    switch name {
    case "row security": .rowSecurity(.enabled)
    case "forced row security": .rowSecurity(.forced)
    case "bypass row security": .role(.bypassesRowSecurity)
    case "no inherit": .role(.noInherit)
    case "replication": .role(.replicates)
    case "valid until": Int64(text).map { .role(.validUntil($0)) }
    case "inherited columns": .inheritance(.inheritedColumns(text.split(separator: " ").compactMap { Int($0) }))
    case "statistics": TableStatistics(text: text).map(Property.statistics)
    case "replica identity":
      .replicaIdentity(UInt32(text).map { .index(ObjectID(rawValue: $0)) } ?? ReplicaIdentity(letter: text))
    case "unchecked references": .uncheckedReferences
    case "lc_collate": .locale(.collate(text))
    case "language": UInt16(text).map { .locale(.collation($0)) }
    case "lc_ctype": .locale(.characterClasses(text))
    case "claimed run": .claimedRuns(text.split(separator: " ").compactMap(range))
    default: nil
    }
  }

  private static func prefixed(_ name: String, _ text: String) -> Property? {
    func rest(_ prefix: String) -> String? {
      name.utf8.starts(with: prefix.utf8)
        ? String(decoding: name.utf8.dropFirst(prefix.utf8.count), as: UTF8.self) : nil
    }
    func table(_ prefix: String) -> ObjectID? { rest(prefix).flatMap { UInt32($0) }.map(ObjectID.init) }
    if let id = table("parent ") { return .inheritance(.parent(id, position: Int(text) ?? 0)) }
    if let id = table("child ") { return .inheritance(.child(id, position: Int(text) ?? 0)) }
    if let check = rest("own check ") { return .inheritance(.ownCheck(check)) }
    if let check = rest("not valid ") { return .unvalidatedCheck(check) }
    if let column = rest("default ") { return .viewDefault(column: column, expression: text) }
    return rest("set ").map { .setting(name: $0, value: text) }
  }

  private static func range(_ text: Substring) -> ClosedRange<Int64>? {
    let bounds = text.split(separator: ":").compactMap { Int64($0) }
    return bounds.min().map { $0...(bounds.max() ?? $0) }
  }
}

extension TableStatistics {
  /// An option has at most 8,192 bytes. Later columns are left out.
  private static let maximumBytes = 8000

  /// A line with the rows, the time and `automatic` or `manual`. Then one for each column: its three numbers and its name.
  package var text: String {
    var text = "\(rowCount) \(timeMicroseconds) \(isAutomatic ? "automatic" : "manual")"
    for column in columns where !column.name.utf8.contains(10) {
      let line = "\n\(column.distinctCount) \(column.nullCount) \(column.widthBytes) \(column.name)"
      if text.utf8.count + line.utf8.count <= Self.maximumBytes { text += line }
    }
    return text
  }

  /// nil for another text.
  package init?(text: String) {
    let lines = text.utf8.split(separator: 10).map {
      $0.split(separator: 32, maxSplits: 3, omittingEmptySubsequences: false).map {
        String(decoding: $0, as: UTF8.self)
      }
    }
    func count(_ text: String) -> Int? { Int(text).flatMap { $0 >= 0 ? $0 : nil } }
    guard let head = lines.first, head.count == 3, let rows = count(head[0]), let time = Int(head[1]) else {
      return nil
    }
    self.init(rowCount: rows, timeMicroseconds: time, isAutomatic: head[2] == "automatic", columns: [])
    for line in lines.dropFirst() {
      guard line.count == 4, let distinct = count(line[0]), let nulls = count(line[1]), let width = count(line[2])
      else { return nil }
      columns.append(Column(name: line[3], distinctCount: distinct, nullCount: nulls, widthBytes: width))
    }
  }
}

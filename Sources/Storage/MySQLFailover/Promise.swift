/// What a wrapper keeps on disk about its server. The keeper acts on a promise only once it is durable.
package struct Promise: Sendable, Equatable {
  /// Whether the server still has all that it has acknowledged.
  package enum Standing: Sendable, Equatable {
    /// It is blank, and has been since before the shard's first write.
    case founder
    /// It has the shard's data.
    case member
    /// It has replaced another server or lost its data. Only a clone gives it a vote.
    case newcomer
    /// A clone may have removed its data. `after` tells that clone from the server's last one before it. `donor` is the
    /// position that the primary had, which covers all that this server has acknowledged.
    case rebuilding(after: String, donor: Vote)
  }

  /// The wrapper never again leads or attaches its server in an earlier term.
  package var term: UInt64
  package var server: ServerUUID
  package var standing: Standing
  /// The server has been detached in this term. So its source, if it has one, is this term's primary.
  package var isFenced = false
  /// The last term in which it was detached.
  package var fencedTerm: UInt64
  /// This server has voted in this term. No other may lead in it.
  package var hasVoted = false
  /// As in the metadata, which may be older after a restart.
  package var hasHadPrimary: Bool

  package init(term: UInt64, server: ServerUUID, standing: Standing, hasHadPrimary: Bool) {
    (self.term, self.server, self.standing, self.hasHadPrimary) = (term, server, standing, hasHadPrimary)
    fencedTerm = term
  }

  package var canVote: Bool { standing == .founder || standing == .member }

  /// The same promise with another standing.
  func with(_ standing: Standing) -> Promise {
    var promise = self
    promise.standing = standing
    if !promise.canVote { promise.hasVoted = false }
    return promise
  }
}

extension Promise {
  /// The content of its file.
  package var text: String {
    let name =
      switch standing {
      case .founder: "founder"
      case .member: "member"
      case .newcomer: "newcomer"
      case .rebuilding(let after, let donor): "rebuilding \(donor.historyTerm) \(donor.transactions) \(after)"
      }
    return """
      term \(term)
      server \(server)
      standing \(name)
      fenced \(isFenced)
      fenced-term \(fencedTerm)
      voted \(hasVoted)
      had-primary \(hasHadPrimary)

      """
  }

  /// nil: the text is damaged.
  package init?(text: String) {
    var fields: [String: String] = [:]
    for line in text.split(separator: "\n" as Character) {
      fields[String(line.prefix { $0 != " " })] = String(line.drop { $0 != " " }.dropFirst())
    }
    guard let term = fields["term"].flatMap({ UInt64($0) }), let server = fields["server"].flatMap(ServerUUID.init),
      let name = fields["standing"], let isFenced = fields["fenced"].flatMap({ Bool($0) }),
      let hasVoted = fields["voted"].flatMap({ Bool($0) }),
      let hasHadPrimary = fields["had-primary"].flatMap({ Bool($0) })
    else { return nil }
    let plain: [String: Standing] = ["founder": .founder, "member": .member, "newcomer": .newcomer]
    guard let standing = plain[name] ?? Self.rebuilding(name) else { return nil }
    self.init(term: term, server: server, standing: standing, hasHadPrimary: hasHadPrimary)
    (self.isFenced, self.hasVoted) = (isFenced, hasVoted)
    // Earlier versions did not write it.
    fencedTerm = fields["fenced-term"].flatMap { UInt64($0) } ?? term
  }

  private static func rebuilding(_ text: String) -> Standing? {
    let words = text.split(separator: " " as Character, maxSplits: 3, omittingEmptySubsequences: false)
    guard words.count == 4, words[0] == "rebuilding", let term = UInt64(words[1]), let count = UInt64(words[2]) else {
      return nil
    }
    return .rebuilding(after: String(words[3]), donor: Vote(historyTerm: term, transactions: count))
  }
}

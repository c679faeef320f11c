import SQLTypes

/// Who may log in from where: the lines of a file in the form of pg_hba.conf. The first line that matches decides.
package struct HostRules: Sendable {
  package enum Method: Sendable { case password, trust, reject }

  /// A client that wants to log in.
  package struct Login: Sendable {
    package var user: String
    /// The user, and the roles of which it is a member.
    package var roles: Set<ExactText> = []
    package var database: String
    package var host: String
    package var isEncrypted: Bool

    package init(user: String, database: String, host: String, isEncrypted: Bool) {
      (self.user, self.database, self.host, self.isEncrypted) = (user, database, host, isEncrypted)
    }
  }

  /// Quotes make a name of a keyword.
  private struct Word: Sendable {
    var text = ""
    var isQuoted = false
    var keyword: String { isQuoted ? "" : text }
  }

  private struct Rule: Sendable {
    var isEncrypted: Bool?
    var databases: [Word]
    var users: [Word]
    var network: NetworkAddress?
    var method: Method
  }

  private var rules: [Rule] = []

  /// - Throws: an error whose message begins with the number of the line.
  package init(_ text: String) throws(SQLError) {
    var pending = ""
    for (number, line) in (text + "\n").split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      .enumerated()
    {
      pending += line.last == "\\" ? line.dropLast() : line
      guard line.last != "\\" else { continue }
      do { if let rule = try Self.rule(Self.fields(pending)) { rules.append(rule) } } catch {
        throw Self.wrong("\(number + 1): \(error.message)")
      }
      pending = ""
    }
    guard !rules.isEmpty else { throw Self.wrong("1: there is no line for hosts, so nobody could log in") }
  }

  /// nil if no line matches.
  package func method(for login: Login) -> Method? {
    let address = NetworkAddress(
      login.host.hasPrefix("::ffff:") ? String(login.host.dropFirst(7)) : login.host, isNetwork: false)
    func isDatabase(_ word: Word) -> Bool {
      switch word.keyword {
      case "all": true
      case "sameuser": login.database == login.user
      case "samerole", "samegroup": login.roles.contains(login.database)
      default: word.text == login.database && word.keyword != "replication"
      }
    }
    func isUser(_ word: Word) -> Bool {
      word.keyword.hasPrefix("+")
        ? login.roles.contains(String(word.text.dropFirst())) : word.keyword == "all" || word.text == login.user
    }
    return rules.first { rule in
      rule.isEncrypted != !login.isEncrypted && rule.databases.contains(where: isDatabase)
        && rule.users.contains(where: isUser)
        && rule.network.map { address.map($0.contains) ?? false } ?? true
    }?.method
  }

  private static func wrong(_ message: String) -> SQLError { SQLError(SQLState(rawValue: "F0000"), message) }

  private static func fields(_ line: String) throws(SQLError) -> [[Word]] {
    var fields: [[Word]] = []
    var (isInQuotes, isInWord, isInList) = (false, false, false)
    for character in line where character != "\u{feff}" {
      if !isInQuotes, character == "#" { break }
      if !isInQuotes, character.isWhitespace || character == "," {
        (isInWord, isInList) = (false, isInList || character == ",")
        continue
      }
      if !isInWord, !isInList || fields.isEmpty { fields.append([]) }
      var word = isInWord ? fields[fields.count - 1].removeLast() : Word(isQuoted: character == "\"")
      if character == "\"" { isInQuotes.toggle() } else { word.text.append(character) }
      fields[fields.count - 1].append(word)
      (isInWord, isInList) = (true, false)
    }
    guard !isInQuotes else { throw wrong("a quote is not closed") }
    return fields
  }

  private static func rule(_ fields: [[Word]]) throws(SQLError) -> Rule? {
    let words = fields.map { $0.map(\.text).joined(separator: ",") }
    // There are no such connections.
    guard let type = words.first, type != "local", type != "hostgssenc" else { return nil }
    guard ["host", "hostssl", "hostnossl", "hostnogssenc"].contains(type), words.count >= 5 else {
      throw wrong("a line has five parts: host, hostssl or hostnossl; databases; users; address; method")
    }
    guard !(fields[1] + fields[2]).contains(where: { $0.keyword.hasPrefix("@") || $0.keyword.hasPrefix("/") }) else {
      throw wrong("list the names here: files and patterns are not supported")
    }
    var (network, rest) = (NetworkAddress(words[3], isNetwork: false), words[4...])
    guard network != nil || words[3] == "all" else {
      throw wrong("\"\(words[3])\" is no address: write all, or one such as 10.0.0.0/8")
    }
    if let count = network?.bytes.count, !words[3].contains("/") {
      let mask = NetworkAddress(rest.removeFirst(), isNetwork: false)?.bytes
      guard let length = (0...count * 8).first(where: { NetworkAddress.mask($0, count: count) == mask }) else {
        throw wrong("the address needs a length (/\(count * 8)) or a mask")
      }
      network?.prefixLength = length
    }
    let methods: [String: Method] = [
      "scram-sha-256": .password, "md5": .password, "password": .password, "trust": .trust, "reject": .reject,
    ]
    guard let method = methods[rest.joined(separator: " ")] else {
      throw wrong("the method must be one of \(methods.keys.sorted().joined(separator: ", ")), without options")
    }
    return Rule(
      isEncrypted: ["hostssl": true, "hostnossl": false][type], databases: fields[1], users: fields[2],
      network: network, method: method)
  }
}

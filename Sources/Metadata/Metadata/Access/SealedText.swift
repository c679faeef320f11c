import BinaryCoding
import SQLTypes

/// A secret in the metadata: `SEALED$<digest>$<salt>$<secret>`. The digest is SHA-256 of all that follows it.
///
/// A record's hash covers only the *seal*, which is the text up to the digest. So readers can verify the log without its secrets, and
/// nodes can verify a secret by its seal. Since feature level 30.
package enum SealedText {
  private static let prefix = "SEALED$"
  /// For a secret that an older record shows.
  private static let exposedPrefix = "EXPOSED$"
  private static let digestDigits = 64
  private static let saltDigits = 32

  /// - Parameter salt: at least 16 bytes that readers cannot guess.
  package static func make(_ secret: String, salt: [UInt8], isExposed: Bool) -> String {
    let hidden = ByteaText.hexadecimal(Array(salt.prefix(saltDigits / 2))) + "$" + secret
    return (isExposed ? exposedPrefix : prefix) + digest(hidden) + "$" + hidden
  }

  package static func isSealed(_ text: String) -> Bool { text.hasPrefix(prefix) || text.hasPrefix(exposedPrefix) }

  /// Whether the readers of the log can know the secret.
  package static func isExposed(_ text: String) -> Bool { !text.hasPrefix(prefix) }

  /// The seal alone. A text without a seal stays as it is.
  package static func seal(of text: String) -> String {
    guard isSealed(text) else { return text }
    return String(text.prefix((text.hasPrefix(prefix) ? prefix : exposedPrefix).utf8.count + digestDigits))
  }

  /// The secret; nil if there is only its seal. A text without a seal stays as it is.
  package static func opened(_ text: String) -> String? {
    guard isSealed(text) else { return text }
    let secret = text.dropFirst(seal(of: text).utf8.count + saltDigits + 2)
    return secret.isEmpty ? nil : String(secret)
  }

  /// Whether it has a secret that matches its seal.
  package static func isGenuine(_ text: String) -> Bool {
    let seal = seal(of: text)
    return isSealed(text) && seal.hasSuffix(digest(String(text.dropFirst(seal.utf8.count + 1))))
      && text.hasPrefix(seal + "$")
  }

  private static func digest(_ text: String) -> String {
    var hasher = SHA256()
    hasher.update(Array(text.utf8))
    return ByteaText.hexadecimal(hasher.finish())
  }
}

extension Event {
  /// The event with other verifiers and private keys; nil if none changes. The definitions of transactions have none.
  /// - Parameter transform: gets each with its role, if it has one.
  package func mappingSecrets(_ transform: (String, ObjectID?) -> String) -> Event? {
    switch self {
    case .roleCreated(var role), .roleAltered(var role):
      guard let old = role.verifier, case let new = transform(old, role.id), new != old else { return nil }
      role.verifier = new
      if case .roleCreated = self { return .roleCreated(role) }
      return .roleAltered(role)
    case .settingChanged(SigningKeys.secretName, let old?):
      guard case let new = transform(old, nil), new != old else { return nil }
      return .settingChanged(name: SigningKeys.secretName, value: new)
    default: return nil
    }
  }
}

extension [Event] {
  /// nil if no event changes.
  package func mappingSecrets(_ transform: (String, ObjectID?) -> String) -> [Event]? {
    var mapped: [Event]?
    for place in indices {
      guard let event = self[place].mappingSecrets(transform) else { continue }
      if mapped == nil { mapped = self }
      mapped?[place] = event
    }
    return mapped
  }

  /// Their verifiers and private keys, in any form.
  package var secrets: [String] {
    var found: [String] = []
    _ = mappingSecrets { text, _ in
      found.append(text)
      return text
    }
    return found
  }
}

extension Image {
  /// The image with other verifiers and private keys.
  package func mappingSecrets(_ transform: (String, ObjectID?) -> String) -> Image {
    var image = self
    for role in roles.values { image.roles[role.id]?.verifier = role.verifier.map { transform($0, role.id) } }
    if let key = settings[SigningKeys.secretName] { image.settings[SigningKeys.secretName] = transform(key, nil) }
    return image
  }

  /// Whether it has seals without their secrets, so that a backup of it would lose passwords or the signing key.
  package var lacksSecrets: Bool {
    (roles.values.map(\.verifier) + [settings[SigningKeys.secretName]]).contains {
      $0.map { SealedText.opened($0) == nil } ?? false
    }
  }

  /// Events that give its bare seals the secrets that another image has.
  package func events(takingSecretsOf other: Image) -> [Event] {
    func events(of image: Image) -> [Event] {
      image.roles.values.sorted { $0.id < $1.id }.map(Event.roleAltered)
        + [.settingChanged(name: SigningKeys.secretName, value: image.settings[SigningKeys.secretName])]
    }
    let bySeal = Dictionary(events(of: other).secrets.map { (SealedText.seal(of: $0), $0) }) { first, _ in first }
    return events(of: self).compactMap { $0.mappingSecrets { text, _ in bySeal[text] ?? text } }
  }
}

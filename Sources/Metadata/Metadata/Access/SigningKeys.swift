import BinaryCoding

/// The Ed25519 keys that have signed heads of the log, the current one last. They are settings. Since feature level 30.
package struct SigningKeys: Sendable, Equatable {
  package struct Key: Sendable, Equatable {
    package var publicKey: [UInt8]
    /// The signature of `endorsedText` by the key before; empty if there was none, or its secret was lost.
    package var endorsement: [UInt8]

    package init(publicKey: [UInt8], endorsement: [UInt8]) {
      (self.publicKey, self.endorsement) = (publicKey, endorsement)
    }

    /// From the text of its setting: both in base64, with a blank between them.
    package init?(_ text: String) {
      let words = text.split(separator: " ").map { Base64.decode($0) }
      guard (1...2).contains(words.count), let key = words[0], key.count == 32,
        let endorsement = words.count == 2 ? words[1] : [], [0, 64].contains(endorsement.count)
      else { return nil }
      self.init(publicKey: key, endorsement: endorsement)
    }

    package var text: String {
      Base64.encode(publicKey) + (endorsement.isEmpty ? "" : " " + Base64.encode(endorsement))
    }

    package var endorsedText: [UInt8] { Array("kunlog signing key\n\(Base64.encode(publicKey))\n".utf8) }
  }

  /// The setting with the current private key, in base64 and sealed.
  package static let secretName = "access.signing-secret"
  /// Followed by a key's number, from 1.
  package static let keyPrefix = "access.signing-key."

  package let all: [Key]
  /// nil if there is no key, or the image has only its seal.
  package let privateKey: [UInt8]?

  package init(_ image: Image) {
    var all: [Key] = []
    while let key = image.settings[Self.keyPrefix + "\(all.count + 1)"].flatMap(Key.init) { all.append(key) }
    self.all = all
    privateKey = image.settings[Self.secretName].flatMap(SealedText.opened).flatMap { Base64.decode($0) }
  }

  /// Makes a key the current one. Of two requests that add a key at the same time, the second is refused.
  package func commands(adding key: Key, privateKey: [UInt8]) -> [Command] {
    [
      .setSetting(name: Self.keyPrefix + "\(all.count + 1)", value: key.text),
      .setSetting(name: Self.secretName, value: Base64.encode(privateKey)),
    ]
  }
}

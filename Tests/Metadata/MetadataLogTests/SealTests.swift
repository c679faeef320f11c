import Metadata
import MetadataLog
import MetadataWire
import ProtocolMetadata
import Testing

@Suite struct SealTests {
  private static let verifier = "MYSQL-NATIVE$" + String(repeating: "AB", count: 20)
  private static let create = Command.createRole(RoleDraft(name: "ada", verifier: verifier))

  private func contains(_ bytes: some Sequence<UInt8>) -> Bool {
    String(decoding: Array(bytes), as: UTF8.self).contains("ABAB")
  }

  private func sent(_ fixture: LogFixture, _ disclosure: Disclosure) throws -> Kunlog_Metadata_V1_SealedRecord {
    let entry = try #require(fixture.log.last)
    let hash = RecordHash.of(index: entry.index, term: entry.term, body: entry.body)
    return try Kunlog_Metadata_V1_SealedRecord(index: entry.index, term: entry.term, hash: hash, body: entry.body)
      .disclosed(disclosure)
  }

  @Test(
    "Readers get no password from the DDL that an older version has recorded in a transaction",
    arguments: [Disclosure.withoutPasswords, .withoutVerifiers])
  func olderTransaction(disclosure: Disclosure) throws {
    let id = GlobalTransactionID(coordinator: NodeID(rawValue: 1), incarnation: 1, sequence: 1)
    let statement = SchemaStatement(
      text: "CREATE USER b IDENTIFIED BY 'ABAB'", principal: "ada", startedMicroseconds: 1)
    let body = try RecordBody(
      after: 6, .zero, timeMicroseconds: 1, principal: "compute-1", requestID: nil, cause: nil,
      events: [.transaction(.definitionsAdded(id, [.schemaChange(.stated(statement))]))]
    ).encoded()
    let element = RecentRecords.Element(record: try Record(body: body, index: 7, term: 1), body: body, before: Image())
    #expect(try contains(element.disclosed(.hashed).body))
    let shown = try element.disclosed(disclosure)
    #expect(try !contains(shown.body) && shown.isMasked && shown.opened().hash == element.hash)
  }

  @Test("A reader verifies a record without its verifier, and reaches the image that it would be sent")
  func readers() throws {
    var fixture = try LogFixture()
    let before = fixture.leader.image
    try fixture.append(Self.create)
    try fixture.commit()
    let image = try fixture.follower().image
    #expect(image.role(named: "ada")?.verifier.map(RoleVerifier.parts)?.scram == Self.verifier)
    for disclosure in [Disclosure.hashed, .withoutPasswords, .withoutVerifiers] {
      let record = try sent(fixture, disclosure)
      #expect(!contains(record.body) && !record.isMasked)
      #expect(before.applying(try record.opened()) == image.disclosed(.hashed))
      #expect(!contains(try ImageEncoder.parts(of: image.disclosed(disclosure)).joined()))
    }
    #expect(image.disclosed(.hashed).lacksSecrets && !image.lacksSecrets)
  }

  @Test("An image with bare seals takes their secrets from another one")
  func takenSecrets() throws {
    var fixture = try LogFixture()
    try fixture.append(Self.create)
    let whole = try fixture.follower().image
    var image = whole.disclosed(.hashed)
    #expect(whole.events(takingSecretsOf: whole).isEmpty)
    for event in image.events(takingSecretsOf: whole) { image.apply(event, at: whole.index) }
    #expect(image == whole)
  }

  @Test("No byte of a logged secret can change unnoticed")
  func changedSecret() throws {
    var fixture = try LogFixture()
    try fixture.append(Self.create)
    let entry = try #require(fixture.log.last)
    let record = try Record(body: entry.body, index: entry.index, term: entry.term)
    for place in entry.body.indices {
      var body = entry.body
      body[place] ^= 1
      #expect((try? Record(body: body, index: entry.index, term: entry.term))?.hash != record.hash, "byte \(place)")
    }
  }

  @Test(
    "A verifier from before level 30 stays whole, is hidden from other families, and counts as exposed until it changes"
  )
  func olderVerifier() throws {
    var fixture = try LogFixture(understands: 29)
    try fixture.append(Self.create)
    #expect(contains(try sent(fixture, .withoutPasswords).body))
    let hidden = try sent(fixture, .withoutVerifiers)
    #expect(try !contains(hidden.body) && hidden.isMasked && hidden.opened().hash == fixture.follower().image.hash)
    fixture.leader = try fixture.follower()
    fixture.committed = fixture.log.count
    fixture.leader.leadershipChanged(isLeader: true, term: fixture.term)
    try fixture.append(.raiseFeatureLevel(30))
    let role = try #require(fixture.leader.image.role(named: "ada")?.id)
    func isExposed() throws -> Bool? { try fixture.follower().image.roles[role]?.verifier.map(SealedText.isExposed) }
    try fixture.append(.alterRole(role, RoleChange(canLogin: true, password: .verifier(Self.verifier))))
    #expect(try !contains(sent(fixture, .hashed).body) && isExposed() == true)
    try fixture.append(.alterRole(role, RoleChange(password: .verifier(Self.verifier.replacing("B", with: "C")))))
    #expect(try isExposed() == false)
  }
}

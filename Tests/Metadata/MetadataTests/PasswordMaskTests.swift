import Metadata
import MetadataWire
import ProtocolMetadata
import Testing

@Suite("Passwords in statements")
struct PasswordMaskTests {
  private func stated(_ text: String) -> Event {
    .schemaChange(.stated(SchemaStatement(text: text, principal: "ada", startedMicroseconds: 1)))
  }

  @Test(
    "A statement is cut before its first password",
    arguments: [
      ("GRANT SELECT ON a.* TO b IDENTIFIED", " BY 'it\\'s', c IDENTIFIED BY \"secret\""),
      ("grant all on *.* to b@'%' /*!50000identified", " by 'secret' */"),
      ("CREATE ROLE \"a--b\" ENCRYPTED PASSWORD", " $$secret$$ VALID UNTIL 'infinity'"),
      ("ALTER /* who */ USER a WITH PASSWORD", " E'secret' NOINHERIT"),
      ("ALTER ROLE a PASSWORD", " 'null'"),
      ("CREATE OR REPLACE USER a IDENTIFIED", " BY 'secret'"),
      ("SET PASSWORD", " FOR a = PASSWORD('secret')"),
    ])
  func cut(kept: String, rest: String) {
    #expect(PasswordMask.recorded(kept + rest) == kept + " [omitted]")
    #expect(stated(kept + rest).masked == stated(kept + " [hidden]"))
    #expect(stated(kept + " [omitted]").masked == nil)
  }

  @Test(
    "Other statements stay whole",
    arguments: [
      "CREATE TABLE \"user\" (password text CHECK (password <> 'password'), identified bool)",
      "GRANT SELECT (password, identified) ON t TO a", "ALTER ROLE a PASSWORD NULL NOINHERIT",
      "CREATE FUNCTION f(p text) RETURNS void AS $$ BEGIN EXECUTE format('ALTER ROLE a PASSWORD %L', p); END $$",
    ])
  func whole(text: String) {
    #expect(PasswordMask.recorded(text) == text)
    #expect(stated(text).masked == nil)
  }

  @Test("Others see only the first word of a block that sets a password")
  func block() {
    let text = "DO $$ DECLARE p text := 'secret'; BEGIN EXECUTE format('CREATE USER a PASSWORD %L', p); END $$"
    #expect(PasswordMask.shown(text) == "DO [omitted]")
  }

  @Test("Others do not see what follows SET PASSWORD behind a comment")
  func behindComment() {
    #expect(PasswordMask.shown("/* app */ set password = 'secret'") == "/* app */ set password [omitted]")
  }

  @Test("A masked record keeps its hash and its place in the chain, and lacks the password")
  func sealed() throws {
    let body = try RecordBody(
      after: 6, .zero, timeMicroseconds: 1, principal: "compute-1", requestID: nil, cause: nil,
      events: [stated("GRANT ALL ON a.* TO b IDENTIFIED BY 'secret'")]
    ).encoded()
    let hash = RecordHash.of(index: 7, term: 1, body: body)
    var sealed = try Kunlog_Metadata_V1_SealedRecord(index: 7, term: 1, hash: hash, body: body).disclosed(
      .withoutPasswords)
    let record = try sealed.opened()
    #expect(record.hash == hash && record.previousIndex == 6 && record.holdsPassword)
    #expect(record.events == [stated("GRANT ALL ON a.* TO b IDENTIFIED [hidden]")])
    sealed.isMasked = false
    #expect(throws: WireError.self) { try sealed.opened() }
  }
}

import MySQLClient
import Testing

struct MySQLAddressTests {
  @Test func `a URL's password is read, and never shown`() throws {
    let address = try MySQLAddress(url: "mysql://a%40b:p%2C:@x@[::1]:3307/?sslmode=require")
    #expect(
      address == MySQLAddress(host: "::1", port: 3307, user: "a@b", password: "p,:@x", options: ["sslmode": "require"]))
    #expect(address.url == "mysql://a%40b@[::1]:3307?sslmode=require")
    #expect("\(address)" == "[::1]:3307")
  }

  @Test func `only connections that leave the machine use TLS by default`() throws {
    #expect(try MySQLAddress(url: "mysql://u@127.0.0.1").sslMode == "disable")
    #expect(try MySQLAddress(url: "mysql://u@127.example.com").sslMode == "prefer")
  }

  @Test(arguments: [
    "u:secret@h:1", "mysql://h:1", "mysql://:secret@h", "mysql://u:secret@", "mysql://u:secret@h:0", "mysql://u@h:x",
    "mysql://u:secret@h/shop", "mysql://u@h?password=secret", "mysql://u@h?sslmode=maybe", "mysql://u@h'",
  ])
  func `a bad URL is refused without its password`(url: String) {
    let error = #expect(throws: MySQLAddress.InvalidURL.self) { try MySQLAddress(url: url) }
    #expect(error?.description.contains("secret") == false)
  }
}

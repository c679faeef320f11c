import MySQLValues
import MySQLWire
import SQLTypes
import SessionModel
import TestChance
import Testing

@Suite struct WireTests {
  @Test("Messages arrive whole wherever the network cuts them", arguments: [false, true])
  func packets(isFramed: Bool) throws {
    var (chance, sender, receiver) = (Chance(), PacketStream(), PacketStream())
    if isFramed {
      sender.compression = PacketCompression {
        $0
      } inflate: { _, _ in
        nil
      }
    }
    (receiver.compression, receiver.limitBytes) = (sender.compression, .max)
    let messages =
      (0..<300).map { _ in chance.some(UInt8.min...UInt8.max, upTo: 60) } + [
        [UInt8](repeating: 7, count: 0xff_ffff), [1],
      ]
    for message in messages { sender.send(message) }
    var (rest, received) = (sender.takeOutput()[...], [[UInt8]]())
    while !rest.isEmpty {
      let count = chance.pick(1...(received.count < 300 ? 40 : 1 << 22))
      receiver.append(rest.prefix(count))
      rest = rest.dropFirst(count)
      while let message = try receiver.next() { received.append(message) }
    }
    #expect(received.map(\.count) == messages.map(\.count))
    #expect(received.prefix(300) == messages.prefix(300))
  }

  @Test("Random bytes are a command, a login and parameters, or are refused with MySQL's number")
  func noise() {
    var (chance, numbers) = (Chance(), Set<Int?>())
    for _ in 0..<10_000 * Chance.factor {
      let bytes = chance.some(Array(UInt8(0)...31) + Array(245...255), upTo: 40)
      var parameters = ParameterReader(count: 1)
      do { _ = try ClientCommand(bytes, .offered) } catch { numbers.insert(error.mysqlNumber) }
      do { _ = try LoginRequest(bytes) } catch { numbers.insert(error.mysqlNumber) }
      do { _ = try parameters.values(bytes[...], .utf8) } catch { numbers.insert(error.mysqlNumber) }
    }
    #expect(numbers == [1043, 1047, 1835])
  }

  @Test("Each type can be described, and its extreme values sent in both formats")
  func fields() {
    for type in [SQLType.bool, .int2, .int8, .oid, .date, .time, .timestamp, .timestamptz] {
      for isBinary in [false, true] {
        let format = RowFormat(
          [Field(ResultColumn(name: "c", type: type))], isBinary: isBinary, context: .standard, encoding: .utf8)
        for value in [0, Int64.max, .min] { #expect(format.message([.integer(value)]).count > 1) }
      }
    }
  }

  @Test("The native verifier is that of MariaDB's PASSWORD()")
  func verifier() { #expect(Authentication.nativeVerifier("abc".utf8) == "*0D3CED9BEC10A777AEC23CCC353A8C08A633045E") }
}

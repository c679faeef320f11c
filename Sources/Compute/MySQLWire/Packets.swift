import MySQLValues
import SQLTypes

/// zlib, which a pure target does not link.
package struct PacketCompression: Sendable {
  package var deflate: @Sendable ([UInt8]) -> [UInt8]
  /// nil unless the bytes hold exactly that many.
  package var inflate: @Sendable ([UInt8], _ count: Int) -> [UInt8]?

  package init(
    deflate: @escaping @Sendable ([UInt8]) -> [UInt8], inflate: @escaping @Sendable ([UInt8], Int) -> [UInt8]?
  ) {
    self.deflate = deflate
    self.inflate = inflate
  }
}

/// Both directions of a connection. A packet has its length and its number within a command; a message of 16 MB or more
/// is several packets. With compression, packets are the contents of frames that have numbers of their own.
package struct PacketStream {
  /// `max_allowed_packet`.
  package static let maximumMessageBytes = 257 << 20
  private static let fullPacket = 0xff_ffff

  /// Small until the client has logged in.
  package var limitBytes = 1 << 16
  package var compression: PacketCompression?
  private var frames: ArraySlice<UInt8> = []
  private var input: ArraySlice<UInt8> = []
  private var message: [UInt8] = []
  private var output: [UInt8] = []
  private var packetNumber: UInt8 = 0
  private var frameNumber: UInt8 = 0

  package init() {}

  package var inputBytes: Int { frames.count + input.count }
  package var outputBytes: Int { output.count }

  package mutating func append(_ bytes: some Sequence<UInt8>) {
    if compression == nil { input += bytes } else { frames += bytes }
  }

  /// Takes what follows the last message, when TLS begins.
  package mutating func takeInput() -> [UInt8] {
    defer { input = [] }
    return Array(input)
  }

  /// The next message, if all of it is there. The answer's packets continue its numbers.
  package mutating func next() throws(SQLError) -> [UInt8]? {
    repeat {
      while input.count >= 4 {
        var header = PayloadReader(input.prefix(4))
        let (length, number) = (try header.count(3), try header.byte())
        guard message.count + length <= limitBytes else {
          packetNumber = number &+ 1
          throw SQLError(mysql: 1153, "Got a packet bigger than 'max_allowed_packet' bytes (\(limitBytes))")
        }
        guard input.count >= 4 + length else { break }
        packetNumber = number &+ 1
        message += input.dropFirst(4).prefix(length)
        input = input.count == 4 + length ? [] : input.dropFirst(4 + length)
        if length == Self.fullPacket { continue }
        defer { message = [] }
        return message
      }
    } while try unpackFrame()
    return nil
  }

  private mutating func unpackFrame() throws(SQLError) -> Bool {
    guard let compression, frames.count >= 7 else { return false }
    var header = PayloadReader(frames.prefix(7))
    let (length, number, plainLength) = (try header.count(3), try header.byte(), try header.count(3))
    guard frames.count >= 7 + length else { return false }
    frameNumber = number &+ 1
    let body = Array(frames.dropFirst(7).prefix(length))
    frames = frames.count == 7 + length ? [] : frames.dropFirst(7 + length)
    guard let plain = plainLength == 0 ? body : compression.inflate(body, plainLength) else {
      throw SQLError(mysql: 1157, "Couldn't uncompress communication packet")
    }
    input += plain
    return true
  }

  package mutating func send(_ message: [UInt8]) {
    for start in stride(from: 0, through: message.count, by: Self.fullPacket) {
      let part = message[start...].prefix(Self.fullPacket)
      output.add(part.count, bytes: 3)
      output.append(packetNumber)
      output += part
      packetNumber &+= 1
    }
  }

  /// The next message answers no command. Clients take its number 0 for the end of the connection, and any other for a fault.
  package mutating func restartNumbers() { (packetNumber, frameNumber) = (0, 0) }

  package mutating func takeOutput() -> [UInt8] {
    defer { output.removeAll(keepingCapacity: output.capacity <= 4096) }
    guard let compression else { return output }
    var framed: [UInt8] = []
    for start in stride(from: 0, to: output.count, by: 1 << 20) {
      let plain = Array(output[start...].prefix(1 << 20))
      let packed = plain.count < 50 ? plain : compression.deflate(plain)
      let isSmaller = packed.count < plain.count
      framed.add(min(packed.count, plain.count), bytes: 3)
      framed.append(frameNumber)
      framed.add(isSmaller ? plain.count : 0, bytes: 3)
      framed += isSmaller ? packed : plain
      frameNumber &+= 1
    }
    return framed
  }
}

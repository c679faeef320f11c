import SQLTypes

/// The most bytes that a name may have: PostgreSQL's NAMEDATALEN - 1.
package let nameLengthLimit = 63

/// An identifier for SQL text: in double quotes unless it is plain lower case.
package func quotedIdentifier(_ name: String) -> String {
  let isPlain =
    !name.isEmpty
    && name.utf8.enumerated().allSatisfy { position, byte in
      (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || byte == UInt8(ascii: "_")
        || (position > 0 && ((UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || byte == UInt8(ascii: "$")))
    }
  return isPlain ? name : name.quoted(with: "\"")
}

/// The last argument of `ts_headline`: `MaxWords=10, StartSel="<em class=x>"`.
package struct HeadlineOptions {
  var (maximumWords, minimumWords, shortWord, maximumFragments) = (35, 15, 3, 0)
  var (start, stop, delimiter) = ("<b>", "</b>", " ... ")
  var highlightsAll = false

  /// - Throws: 42601 for a malformed list, 22023 for a wrong name or value.
  package init(_ text: String) throws(SQLError) {
    for (name, value) in try Self.pairs(text) {
      func number() throws(SQLError) -> Int {
        Int(try TypeInput.parse(value, as: .int4, context: .standard).integerValue ?? 0)
      }
      switch name.lowercased() {
      case "maxwords": maximumWords = try number()
      case "minwords": minimumWords = try number()
      case "shortword": shortWord = try number()
      case "maxfragments": maximumFragments = try number()
      case "startsel": start = value
      case "stopsel": stop = value
      case "fragmentdelimiter": delimiter = value
      case "highlightall": highlightsAll = ["1", "on", "true", "t", "y", "yes"].contains(value.lowercased())
      default: throw SQLError(.invalidParameterValue, "unrecognized headline parameter: \"\(name)\"")
      }
    }
    let faults = [
      (minimumWords >= maximumWords, "MinWords should be less than MaxWords"),
      (minimumWords <= 0, "MinWords should be positive"),
      (shortWord < 0, "ShortWord should be >= 0"), (maximumFragments < 0, "MaxFragments should be >= 0"),
    ]
    if !highlightsAll, let fault = faults.first(where: \.0) { throw SQLError(.invalidParameterValue, fault.1) }
  }

  private static func pairs(_ text: String) throws(SQLError) -> [(name: String, value: String)] {
    let malformed = SQLError(.syntaxError, "invalid parameter list format: \"\(text)\"")
    var rest = text.unicodeScalars[...]
    func word(until end: Unicode.Scalar) throws(SQLError) -> String {
      rest = rest.drop(while: \.properties.isWhitespace)
      if rest.starts(with: "E'".unicodeScalars) { rest.removeFirst() }
      guard let quote = rest.first else { throw malformed }
      guard quote == "\"" || quote == "'" else {
        let bare = rest[..<rest.dropFirst().prefix { $0 != end && !$0.properties.isWhitespace }.endIndex]
        rest = rest[bare.endIndex...]
        return String(bare)
      }
      var result = String.UnicodeScalarView()
      rest.removeFirst()
      while let scalar = rest.popFirst() {
        let isDoubled = rest.first == scalar && (scalar == quote || scalar == "\\" && quote == "'")
        if isDoubled { rest.removeFirst() } else if scalar == quote { return String(result) }
        result.append(scalar)
      }
      throw malformed
    }
    var all: [(name: String, value: String)] = []
    while case let start = rest.drop(while: { $0 == "," || $0.properties.isWhitespace }), !start.isEmpty {
      rest = start
      let name = try word(until: "=")
      rest = rest.drop(while: \.properties.isWhitespace)
      guard rest.popFirst() == "=" else { throw malformed }
      all.append((name, try word(until: ",")))
    }
    return all
  }
}

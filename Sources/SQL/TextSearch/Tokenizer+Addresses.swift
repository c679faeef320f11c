// Host names, mail addresses, URLs, paths and markup.
extension Tokenizer {
  /// Adds the host name, mail address or URL that begins here, and returns its end.
  mutating func address(at start: Int) -> Int? {
    guard start >= noHostBefore else { return nil }
    guard let (kind, end, hostEnd) = host(at: start, endsAtSlash: false) else {
      noHostBefore = labelsEnd(start)
      return nil
    }
    add(kind, start, end)
    if kind == .url {
      add(.host, start, hostEnd)
      add(.urlPath, hostEnd, end)
    }
    return end
  }

  /// The end of letters and digits with single points, hyphens or underscores between them.
  private func labelsEnd(_ start: Int) -> Int {
    skip(from: start) { isPlain($0) || (self[$0] == "." || self[$0] == "-" || self[$0] == "_") && isPlain($0 + 1) }
  }

  /// A host name ends with a point and at least two letters. The longest one counts.
  func host(at start: Int, endsAtSlash: Bool) -> (kind: TokenKind, end: Int, hostEnd: Int)? {
    guard isPlain(start) else { return nil }
    let whole = labelsEnd(start)
    if !endsAtSlash, self[whole] == "@", let domain = host(at: whole + 1, endsAtSlash: true) {
      return (.email, domain.end, domain.end)
    }
    for point in (start..<whole).reversed() where self[point] == "." {
      var end = skip(from: point + 1) { kind($0) == .ascii }
      guard end > point + 2, !isDigit(end) else { continue }
      if self[end] == ":", isDigit(end + 1) { end = skip(from: end + 1, while: isDigit) }
      guard !endsAtSlash, self[end] == "/", isInURL(end + 1) else { return (.host, end, end) }
      return (.url, skip(from: end, while: isInURL), end)
    }
    return nil
  }

  private func isInURL(_ place: Int) -> Bool {
    (0x21...0x7e).contains(self[place].value) && !"\"<>\\^`{|}".unicodeScalars.contains(self[place])
  }

  /// The end of a path that goes on at this slash, point or tilde; nil if it does not.
  ///
  /// - Parameter isFirst: whether nothing of the path stands before.
  func pathEnd(_ start: Int, isFirst: Bool = false) -> Int? {
    func beginsName(_ place: Int) -> Bool { isPlain(place) || self[place] == "_" }
    var (place, end) = (start, Int?.none)
    // At the start of a component, or behind a name.
    var isAtComponent = isFirst && self[start] != "/"
    while true {
      if !isAtComponent {
        guard self[place] == "/" || self[place] == "." && beginsName(place + 1) else { return end }
        place += 1
      } else if isFirst, place == start, self[place] == ".", beginsName(place + 1) {
        return nil
      }
      isAtComponent = false
      if has("..", at: place) {
        place += 2
        guard place == bytes.count || self[place] == "/" || isSpace(place) else { return end }
        end = place
        continue
      }
      if self[place] == "." || self[place] == "~" {
        place += 1
        if self[place] == "/" { continue }
      }
      guard beginsName(place) else { return end }
      place = skip(from: place) { beginsName($0) || self[$0] == "-" }
      end = place
    }
  }

  private func beginsXMLName(_ place: Int) -> Bool { kind(place) == .ascii || self[place] == ":" || self[place] == "_" }

  private func xmlNameEnd(_ start: Int) -> Int {
    skip(from: start) { isAlphanumeric($0) || ":_.-".unicodeScalars.contains(self[$0]) }
  }

  func entityEnd(_ start: Int) -> Int? {
    var (first, end) = (start + 1, start + 1)
    if self[first] == "#" {
      let isHexadecimal = self[first + 1] == "x" || self[first + 1] == "X"
      first += isHexadecimal ? 2 : 1
      end = skip(from: first) { isHexadecimal ? self[$0].properties.isASCIIHexDigit : isDigit($0) }
    } else if beginsXMLName(first) {
      end = xmlNameEnd(first)
    }
    return end > first && self[end] == ";" ? end + 1 : nil
  }

  mutating func tagEnd(_ start: Int) -> Int? {
    if has("<!--", at: start) {
      guard start >= noCommentBefore else { return nil }
      let end = skip(from: start + 4) { !has("-->", at: $0) }
      if end == bytes.count { noCommentBefore = end }
      return end < bytes.count ? end + 3 : nil
    }
    var place = start + 3
    if !has("<?x", at: start), !has("<!D", at: start), !has("<!d", at: start) {
      guard self[start + 1] == "/" ? kind(start + 2) == .ascii : beginsXMLName(start + 1) else { return nil }
      place = xmlNameEnd(start + 2)
      if has("/>", at: place) { return place + 2 }
      guard self[place] == ">" || isSpace(place) else { return nil }
    }
    while true {
      place = skip(from: place) { isPlain($0) || isSpace($0) || "=-_#/:.&?%~".unicodeScalars.contains(self[$0]) }
      let quote = self[place]
      guard quote == "'" || quote == "\"" else { return quote == ">" ? place + 1 : nil }
      place += 1
      while place < bytes.count, self[place] != quote { place += self[place] == "\\" ? 2 : 1 }
      place += 1
    }
  }
}

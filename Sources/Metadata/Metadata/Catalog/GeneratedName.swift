/// Generated names, as in PostgreSQL (`makeObjectName` and `ChooseRelationName` in its indexcmds.c): name1_name2_label,
/// the two names shortened evenly to fit 63 bytes, the label numbered until the name is free.
package enum GeneratedName {
  /// The first free one of name, name1, name2 …
  package static func firstFree(
    _ first: String, _ second: String?, _ label: String, isTaken: (String) -> Bool
  ) -> String {
    var number = 0
    while true {
      let name = joined(first, second, number == 0 ? label : "\(label)\(number)")
      if !isTaken(name) { return name }
      number += 1
    }
  }

  /// `first_second_label` in at most 63 bytes, cut between characters.
  private static func joined(_ first: String, _ second: String?, _ label: String) -> String {
    let overhead = 1 + label.utf8.count + (second == nil ? 0 : 1)
    let available = nameLengthLimit - overhead
    var firstLength = first.utf8.count
    var secondLength = second?.utf8.count ?? 0
    while firstLength + secondLength > available {
      if firstLength > secondLength { firstLength -= 1 } else { secondLength -= 1 }
    }
    var parts = [clipped(first, firstLength)]
    if let second { parts.append(clipped(second, secondLength)) }
    return (parts + [label]).joined(separator: "_")
  }

  package static func clipped(_ text: String, _ lengthBytes: Int) -> String {
    var result = text
    while result.utf8.count > lengthBytes { result.unicodeScalars.removeLast() }
    return result
  }
}

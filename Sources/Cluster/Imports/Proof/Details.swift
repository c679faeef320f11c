import SQLTypes

/// The passwords, settings, comments and options on one side of an import, which are neither `Schema` nor `Privileges`.
struct Details: Equatable {
  struct Name: Hashable {
    /// `the comment`
    var subject: String
    /// `table`, `role` and so on.
    var kind: String
    var object: String

    var text: String { "\(subject) of \(kind) \(object)" }
  }

  static let password = "the password"

  /// Hashes of the values that are not empty.
  var values: [Name: String] = [:]
  /// For a source: its roles; nil if the user may not read them.
  var roles: Set<String>?

  mutating func add(_ subject: String, of kind: String, _ object: String, _ value: String) {
    if !value.isEmpty {
      values[Name(subject: subject, kind: kind, object: object)] = String(value.utf8.fnvHash, radix: 36)
    }
  }

  /// The names whose values differ.
  func changes(since old: Details) -> [Name] {
    Set(values.keys).union(old.values.keys).filter { values[$0] != old.values[$0] }.sorted { $0.text < $1.text }
  }
}

/// Work that a compute node does by itself. The metadata log names the task in place of a login.
package enum ClusterTask: String, Sendable {
  case analyze = "automatic analyze"
  case refresh = "continuous refresh"
  case globalIndex = "global index"
  case scheduler = "event scheduler"
  /// The body of an event, which runs as its definer.
  case event = "scheduled event"
  /// Ends what sessions have left: temporary objects, holds on slots, schema changes.
  case cleanup
  case stream = "change stream"
  case audit = "access audit"

  /// No role looks like this: see `String.inPrincipal`.
  package var principal: String { "(\(rawValue))" }
}

extension String {
  /// A role's name as a part of a principal. It is quoted if it could be read as other roles, or as a `ClusterTask`.
  package var inPrincipal: String {
    guard utf8.contains(where: " ,(\"".utf8.contains) else { return self }
    let quote = UInt8(ascii: "\"")
    return String(decoding: [quote] + utf8.flatMap { $0 == quote ? [$0, $0] : [$0] } + [quote], as: UTF8.self)
  }
}

import SQLTypes

/// Hashes of the definitions on one side of an import.
struct Schema {
  struct Definition: Equatable {
    /// Of what all servers write alike.
    var portable: UInt64
    /// Of what each server writes in its own way, such as a view's query.
    var wording: UInt64
    /// Of what only has a meaning on this server, such as a table's OID.
    var local: UInt64
  }

  /// An earlier schema, by the hashes of the objects' names.
  typealias Baseline = [UInt64: Definition]

  struct Difference {
    var object: String
    /// "created", "dropped" and so on.
    var change: String
    /// Whether the side that has the writes has changed it.
    var isAtSender: Bool
    var isOnBothSides = false
  }

  /// By kind and name: `column public.t.id`.
  private(set) var objects: [String: Definition] = [:]

  /// Only the few objects that have changed need them, so they are computed on demand.
  private var normalizedWordings: [String: [() -> String]] = [:]
  /// For each object that affects writes: the tables and views whose writes it affects.
  private var affected: [String: [String]] = [:]

  /// An object may come in several parts, in any order.
  ///
  /// - Parameter normalized: the wording, in a form that two servers share only if they mean the same.
  mutating func add(
    _ object: String, portable: String, wording: String, local: String, normalized: @escaping () -> String
  ) {
    normalizedWordings[object, default: []].append(normalized)
    let old = objects[object] ?? Definition(portable: 0, wording: 0, local: 0)
    objects[object] = Definition(
      portable: old.portable &+ Self.hash(portable), wording: old.wording &+ Self.hash(wording),
      local: old.local &+ Self.hash(local))
  }

  /// Records that the object can refuse or change writes to a table or view, or add rows to it.
  mutating func mark(_ object: String, asAffecting relation: String) {
    affected[object, default: []] += ["table " + relation, "view " + relation]
  }

  private func normalizedWording(of object: String) -> [String]? { normalizedWordings[object]?.map { $0() }.sorted() }

  /// The same in every process. Plain FNV hashes of similar texts could cancel out in a sum.
  private static func hash(_ text: String) -> UInt64 {
    guard !text.isEmpty else { return 0 }
    let spread = text.utf8.fnvHash &* 0x9e37_79b9_7f4a_7c15
    return (spread ^ spread >> 32) &* 0xbf58_476d_1ce4_e5b9
  }

  var baseline: Baseline { Dictionary(objects.map { (Self.hash($0.key), $0.value) }) { first, _ in first } }

  var checksum: UInt64 {
    objects.reduce(0) { $0 &+ Self.hash("\($1.key) \($1.value.portable) \($1.value.wording) \($1.value.local)") }
  }

  /// The objects that differ from an earlier schema of the same server.
  func changes(since old: Schema) -> [String] {
    (objects.filter { old.objects[$0.key] != $0.value }.keys + old.objects.keys.filter { objects[$0] == nil }).sorted()
  }

  /// How the receiver differs from this side, which has the writes. Tables come first.
  ///
  /// - Parameter baselines: the two sides when one was made from the other.
  /// - Parameter comparesLocal: whether this side's `local` hashes must be those of its baseline.
  func differences(at receiver: Schema, baselines: (sender: Baseline, receiver: Baseline), comparesLocal: Bool)
    -> [Difference]
  {
    func isSame(_ one: Definition?, _ other: Definition?) -> Bool {
      one?.portable == other?.portable && one?.wording == other?.wording
    }
    let all = Set(objects.keys).union(receiver.objects.keys).compactMap { name -> Difference? in
      let sent = (now: objects[name], then: baselines.sender[Self.hash(name)])
      let received = (now: receiver.objects[name], then: baselines.receiver[Self.hash(name)])
      if comparesLocal, let now = sent.now, let then = sent.then, now.local != then.local {
        return Difference(object: name, change: "replaced or altered", isAtSender: true)
      }
      let (isAtSender, isAtReceiver) = (!isSame(sent.now, sent.then), !isSame(received.now, received.then))
      guard isAtSender || isAtReceiver, !isSame(sent.now, received.now) else { return nil }
      if sent.now?.portable == received.now?.portable,
        normalizedWording(of: name) == receiver.normalizedWording(of: name)
      {
        return nil
      }
      // A further view or plain index takes nothing away from the application.
      if sent.now == nil, sent.then == nil, !name.hasPrefix("event "),
        !receiver.affected[name, default: []].contains(where: { objects[$0] != nil })
      {
        return nil
      }
      let side = isAtSender ? sent : received
      return Difference(
        object: name, change: side.now == nil ? "dropped or renamed" : side.then == nil ? "created" : "altered",
        isAtSender: isAtSender, isOnBothSides: isAtSender && isAtReceiver && sent.now != nil && received.now != nil)
    }.sorted { $0.object < $1.object }
    return all.filter { $0.object.hasPrefix("table ") } + all.filter { !$0.object.hasPrefix("table ") }
  }

  /// Stands in for the baseline of an import that an older program has begun: what the copy lacks counts as created since.
  func assumedBaseline(copy: Schema) -> Baseline {
    let kinds = ["table ", "column ", "index ", "view ", "function "]
    var earlier = self
    earlier.objects = objects.filter { copy.objects[$0.key] != nil || !kinds.contains(where: $0.key.hasPrefix) }
    return earlier.baseline
  }
}

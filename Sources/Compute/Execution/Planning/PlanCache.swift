import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes

/// Plans by SQL text, declared parameter types and the session state that they depend on. Shared by the sessions of a
/// node. Each lookup checks the plan against the current image. Evicts the least recently used plans.
@LoopActor
package final class PlanCache {
  struct Key: Hashable {
    var text: String
    var declaredTypes: [UInt32]
    var user: String
    var database: String
    var searchPath: [String]
    /// Plans contain literals of times and dates as values.
    var timeZone: String
    var formats: ValueFormats
    var variables: RoutineVariables?
    var ignoresPolicies = false
    var disabledRules: [Rule] = []
  }
  struct Entry {
    var tree: Statement
    var analyzed: AnalyzedStatement
    fileprivate var lastUse: UInt64 = 0
    init(tree: Statement, analyzed: AnalyzedStatement) {
      self.tree = tree
      self.analyzed = analyzed
    }
  }

  private static let maximumEntries = 512
  /// Longer texts are rarely repeated.
  private static let maximumTextBytes = 16 << 10

  private var entries: [Key: Entry] = [:]
  private var uses: UInt64 = 0
  /// Lookups that found a plan, and lookups that did not.
  package private(set) var hits: UInt64 = 0
  package private(set) var misses: UInt64 = 0
  /// Texts that need their literals, with the image index at which that was found.
  private var unshared: [ExactText: UInt64] = [:]

  /// The cached plan if it is still valid.
  func plan(_ key: Key, image: Image) -> Entry? {
    guard var entry = entries[key] else {
      misses &+= 1
      return nil
    }
    guard entry.analyzed.isCurrent(in: image) else {
      misses &+= 1
      entries[key] = nil
      return nil
    }
    hits &+= 1
    uses += 1
    entry.lastUse = uses
    // Nothing that the plan depends on has changed, so the next check only compares two indexes.
    entry.analyzed.plannedAtIndex = image.index
    entries[key] = entry
    return entry
  }

  func insert(_ key: Key, _ entry: Entry) {
    guard key.text.utf8.count <= Self.maximumTextBytes else { return }
    uses += 1
    var entry = entry
    entry.lastUse = uses
    entries[key] = entry
    if entries.count > Self.maximumEntries { evict() }
  }

  /// Number of cached plans.
  package var count: Int { entries.count }

  /// Whether the text needs its literals, as found at the image's index.
  func isUnshared(_ text: String, image: Image) -> Bool { unshared[text] == image.index }

  /// Records that the text needs its literals, until the metadata change.
  func refuse(_ text: String, image: Image) {
    if unshared.count >= Self.maximumEntries { unshared = [:] }
    unshared[text] = image.index
  }

  /// Drops the less recently used half. This is rare, so scanning all entries is cheap on average.
  private func evict() {
    let median = entries.values.map(\.lastUse).sorted()[entries.count / 2]
    entries = entries.filter { $0.value.lastUse > median }
  }
}

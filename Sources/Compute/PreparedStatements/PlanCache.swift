import EventLoop
import KeyConstraints
import Metadata
import Plans
import SQLTree
import SQLTypes
import SessionModel

/// Plans by SQL text or `KeyStatement`, declared parameter types and the session state that they depend on. Shared by the sessions of a
/// node. Each lookup checks the plan against the current image. Evicts the least recently used plans.
@LoopActor
package final class PlanCache {
  private enum Key: Hashable {
    case text(Text)
    indirect case key(KeyStatement)
  }

  /// A final semicolon does not count. A simple query is looked up with it, and split and planned without it.
  private struct Text: Hashable {
    let written: String

    private var semicolons: Int { written.utf8.last == UInt8(ascii: ";") ? 1 : 0 }
    private var trimmed: String { String(Substring(written.utf8.dropLast(semicolons))) }

    static func == (left: Text, right: Text) -> Bool {
      left.semicolons == right.semicolons ? left.written == right.written : left.trimmed == right.trimmed
    }

    func hash(into hasher: inout Hasher) {
      var text = written
      text.withUTF8 {
        hasher.combine(
          QuickHash.of(UnsafeRawBufferPointer(start: $0.baseAddress, count: $0.count - semicolons), seed: 0))
      }
    }
  }

  /// What a plan depends on besides its text and the catalog.
  package struct Context: Equatable {
    var declaredTypes: [UInt32]
    var user: String
    var database: String
    var searchPath: [String]
    /// Plans contain literals of times and dates as values.
    var timeZone: String
    var formats: ValueFormats
    var mysql: MySQLSettings
    package var variables: RoutineVariables?
    package var ignoresPolicies: Bool
    var plannerSettings: [String]

    package init(
      declaredTypes: [UInt32], _ session: SessionInfo, formats: ValueFormats, variables: RoutineVariables?,
      ignoresPolicies: Bool, plannerSettings: [String]
    ) {
      (user, database, searchPath, timeZone) = (session.user, session.database, session.searchPath, session.timeZone)
      (self.declaredTypes, self.formats, self.variables) = (declaredTypes, formats, variables)
      (self.ignoresPolicies, self.plannerSettings, mysql) = (ignoresPolicies, plannerSettings, session.mysql)
    }
  }

  @LoopActor
  package final class Entry {
    package let tree: Statement
    package fileprivate(set) var analyzed: AnalyzedStatement
    package let columns: [ResultColumn]?
    fileprivate let context: Context
    fileprivate var lastUse: UInt64 = 0
    /// Shared by the statements that differ only in literals.
    package var tally: StatementTallies.Tally?
    /// For a `KeyStatement`: its declared types, and the last catalog index at which they and `tree` were found to be current.
    package var built: (types: [UInt32], catalogIndex: UInt64)?
    package private(set) lazy var routes = PreparedRoutes(analyzed)

    package init(tree: Statement, analyzed: AnalyzedStatement, context: Context) {
      (self.tree, self.analyzed, self.context, columns) = (tree, analyzed, context, analyzed.resultColumns)
    }
  }

  private static let maximumEntries = 512
  /// Longer texts are rarely repeated.
  private static let maximumTextBytes = 16 << 10

  private var entries: [Key: [Entry]] = [:]
  /// Number of cached plans.
  package private(set) var count = 0
  /// BEGIN, COMMIT and ROLLBACK as clients write them. They have no plan, and only need not be parsed again.
  package private(set) var blockStatements: [ExactText: Statement] = [:]
  private var uses: UInt64 = 0
  /// Lookups that found a plan, and lookups that did not.
  package private(set) var hits: UInt64 = 0
  package private(set) var misses: UInt64 = 0
  /// Texts that need their literals, with the image index at which that was found.
  private var unshared: [ExactText: UInt64] = [:]

  package init() {}

  /// The cached plan if it is still valid. Most texts with literals are unknown, which needs no context.
  package func plan(_ text: String, _ context: @autoclosure () -> Context, image: @autoclosure () -> Image) -> Entry? {
    plan(Key.text(Text(written: text)), context, image)
  }

  package func plan(_ statement: KeyStatement, _ context: Context, image: Image) -> Entry? {
    plan(Key.key(statement), { context }, { image })
  }

  private func plan(_ key: Key, _ context: () -> Context, _ image: () -> Image) -> Entry? {
    guard let known = entries[key], case let context = context(),
      let entry = known.first(where: { $0.context == context })
    else {
      misses &+= 1
      return nil
    }
    let image = image()
    guard entry.analyzed.isCurrent(in: image) else {
      misses &+= 1
      remove(key) { $0 === entry }
      return nil
    }
    hits &+= 1
    uses += 1
    entry.lastUse = uses
    // Nothing that the plan depends on has changed, so the next check only compares two indexes.
    if entry.analyzed.plannedAtIndex != image.index { entry.analyzed = entry.analyzed.planned(at: image.index) }
    return entry
  }

  package func insert(_ text: String, _ entry: Entry) {
    if text.utf8.count <= Self.maximumTextBytes { insert(Key.text(Text(written: text)), entry) }
  }

  package func insert(_ statement: KeyStatement, _ entry: Entry) { insert(Key.key(statement), entry) }

  private func insert(_ key: Key, _ entry: Entry) {
    uses += 1
    entry.lastUse = uses
    remove(key) { $0.context == entry.context }
    entries[key, default: []].append(entry)
    count += 1
    if count > Self.maximumEntries { evict() }
  }

  private func remove(_ key: Key, where isRemoved: (Entry) -> Bool) {
    guard let known = entries[key] else { return }
    let kept = known.filter { !isRemoved($0) }
    count -= known.count - kept.count
    entries[key] = kept.isEmpty ? nil : kept
  }

  /// Keeps the statement of a simple query, if it begins or ends a block.
  package func note(_ tree: Statement, text: String) {
    guard case .transaction(let statement) = tree, [.begin, .commit, .rollback].contains(statement.kind),
      text.utf8.count <= 100
    else { return }
    if blockStatements.count >= Self.maximumEntries { blockStatements = [:] }
    blockStatements[text] = tree
  }

  /// Whether the text needs its literals, as found at the image's index.
  package func isUnshared(_ text: String, image: Image) -> Bool { unshared[text] == image.index }

  /// Records that the text needs its literals, until the metadata change.
  package func refuse(_ text: String, image: Image) {
    if unshared.count >= Self.maximumEntries { unshared = [:] }
    unshared[text] = image.index
  }

  /// Drops the less recently used half. This is rare, so scanning all entries is cheap on average.
  private func evict() {
    let median = entries.values.joined().map(\.lastUse).sorted()[count / 2]
    for key in Array(entries.keys) { remove(key) { $0.lastUse <= median } }
  }
}

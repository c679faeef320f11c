/// A rewrite in the list of `Optimizer`. Its name is that of its type.
protocol RewriteRule: SendableMetatype {
  /// Switching any of these off disables the rule. A rule has none if a query's row order or answer depends on it.
  static var settings: [Rule] { get }
  static var scope: RuleScope { get }

  /// nil if the rule cannot apply. Every statement pays for this test, so it must be cheap.
  init?(_ context: RuleContext)

  /// Calls the initializer. Through a metatype, each call of that would look up the type of its result.
  static func make(_ context: RuleContext) -> (any RewriteRule)?

  /// nil keeps the query. A rule changes the subqueries of FROM in `Rewriter.rangeTable`.
  func apply(to query: Query) -> Query?
}

extension RewriteRule {
  static var name: String { "\(Self.self)" }
  static func make(_ context: RuleContext) -> (any RewriteRule)? { Self(context) }
  static var settings: [Rule] { [] }
  static var scope: RuleScope { .everyQuery }
}

/// The queries that a rule gets.
enum RuleScope {
  case root
  /// Outer queries come first, as in `Rewriter.rewrite`.
  case everyQuery
  /// The same without the root.
  case subqueries
}

/// What a rule can read and change.
struct RuleContext {
  let stage: Optimizer.Stage
  let rewriter: Rewriter
  let facts: QueryFacts
  /// The query as the earlier passes have left it.
  var root: Query

  var shards: ShardQueries { facts.shards(rewriter.rangeTable, rewriter.image) }
}

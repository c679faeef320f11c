import Metadata
import SQLTree
import SQLTypes

/// Turns statements into plans, based on one image. Can be kept or created per statement.
///
/// All stages read its fields. The last one, `SQLPlanner`, adds the methods that plan.
package struct Planner: Sendable {
  package var image: Image
  package var session: SessionInfo
  /// The functions that statements can call. Those of views and defaults must be among them.
  package var functions: FunctionCatalog
  package var parse: any StoredSQLParser
  /// For plans that route rows by expressions.
  package var evaluate: Evaluate?
  /// Whether the analysis refuses the schemas that the session's role may not use. Each execution checks them too.
  package var checksUsage = false
  /// Set only for `planCopyFrom`.
  package var verbatim: VerbatimCopy?
  /// Set only for `analyzeOnLoop`.
  package var budget: LoopBudget?
  /// See `checking`.
  var onlyChecks = false
  /// See `markingDomains`.
  var marksDomains = false
  /// See `forStoredText`.
  var readsStoredText = false
  /// See `InlinedRows`.
  package var inlinesRows = true
  /// See `InlinedLookup`.
  package var inlinesLookups = false
  /// Set only for `StoredBody`.
  package var bodyAnalyzers: BodyAnalyzers?
  /// Relations in the schema `VirtualRelation.given`, whose rows the executor has.
  package var givenRelations: [String: [OutputColumn]] = [:]
  /// Set for the parts of a statement and for its main plan: see `PartsPlanner`.
  package var earlierRows: EarlierRows?
  package var trackedTables: Set<ObjectID> = []
  /// UPDATE and DELETE find their rows with a query, which can read a snapshot.
  package var searchesBeforeWriting = false
  /// Translates expressions with these older functions.
  package var formerGeneration: FunctionGeneration?
  /// The names of the writes in WITH that have no RETURNING.
  package var writesWithoutRows: Set<ExactText> = []
  let indexFacts: any IndexFacts.Type

  package init(
    image: Image, session: SessionInfo, functions: FunctionCatalog, indexFacts: any IndexFacts.Type,
    parse: any StoredSQLParser
  ) {
    (self.image, self.session, self.functions) = (image, session, functions)
    (self.indexFacts, self.parse) = (indexFacts, parse)
  }

  package var names: SessionNames { SessionNames(image: image, session: session) }

  package var callGraph: CallGraph { CallGraph(image, parse) }

  /// That of a statement or of a routine's expression.
  package var purpose: Analyzer.Purpose {
    bodyAnalyzers == nil && session.variables?.ruleOwner == nil ? .transient : .stored
  }
}

/// Collects the analyzers of one statement of a `StoredBody`.
///
/// Unchecked because only the thread that plans the statement uses it.
package final class BodyAnalyzers: @unchecked Sendable {
  package var all: [Analyzer] = []

  package init() {}
}

extension Planner {
  /// Whether it only resolves the names of a body. It then assumes the keys and triggers that the body needs, because a dump creates
  /// them after the function.
  package var isBindingBody: Bool { bodyAnalyzers != nil }
}

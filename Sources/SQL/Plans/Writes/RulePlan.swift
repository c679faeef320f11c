import Metadata
import SQLTree
import SQLTypes

/// What a write needs for the rules of its table. PostgreSQL copies a statement's text into each command of a rule. So each command
/// computes the statement's rows anew, and a volatile value only if it reads it.
package struct RulePlan: Sendable {
  package struct Command: Sendable {
    package var ruleID: ObjectID
    package var text: String
    /// How often it reads each column of NEW.
    package var reads: [Int: Int]
    package var rows = Rows.inserted
    /// See `conditionValues`.
    package var values: RowwisePlan.LateValues?

    package init(ruleID: ObjectID, text: String, reads: [Int: Int]) {
      (self.ruleID, self.text, self.reads) = (ruleID, text, reads)
    }
  }

  package enum Rows: Sendable {
    case inserted
    case found(RowwisePlan.Search)
    /// If neither the rule nor WHERE reads the table, PostgreSQL joins the command only with the statement's other tables.
    case withoutTable(QueryPlan)
  }

  package enum Effects: Sendable { case once, forEachRow }

  package var commands: [Command] = []
  /// By rule: how often its condition reads each column of NEW.
  package var conditionReads: [ObjectID: [Int: Int]] = [:]
  /// The columns of NEW whose value is computed only where it is read.
  package var volatileColumns: Set<Int> = []
  /// If a rule has a condition, the searches of an UPDATE leave out volatile values. The condition computes those that it reads. Then
  /// the command, or the UPDATE itself, computes its own for the remaining rows.
  package var conditionValues: [ObjectID: RowwisePlan.LateValues] = [:]
  package var ownValues: RowwisePlan.LateValues?
  package var hasLateSubquery = false
  /// Set if values with side effects stay in the searches, because they have a volatile subquery that must run only once.
  package var earlyEffects: Effects?
  /// The generated columns that rules read.
  package var generated: [ComputedValues.Generated] = []
  /// Set for an INSERT of MySQL's dialect. Its rules get the rows that it has computed, with their AUTO_INCREMENT values.
  package var keepsRows = false
  package var repeatsSearch = false

  package init(volatileColumns: Set<Int> = [], generated: [ComputedValues.Generated] = []) {
    (self.volatileColumns, self.generated) = (volatileColumns, generated)
  }
}

extension AnalyzedStatement {
  /// Whether the commands of rules repeat its search. They must all start from one snapshot.
  package var searchesForRules: Bool {
    if case .write(.rowwise(let write)) = plan { write.rules.repeatsSearch } else { false }
  }
}

extension Trigger {
  /// After DO, it makes a new rule a former one.
  package static let formerRuleMark = AttachmentStatement.Rule.eachRowMark
}

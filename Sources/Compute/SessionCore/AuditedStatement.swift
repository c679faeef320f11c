import Metadata
import Plans
import SQLTree
import SQLTypes
import Settings

/// A client's statement, and what the audit has of it so far.
struct AuditedStatement {
  /// What one line says about the statement, or about one that it runs.
  struct Use: Hashable {
    var kind: AuditRules.Class
    var command: String?
    var substatement: ExactText?
    var read: [ObjectID] = []
    var written: [ObjectID] = []
    var called: [ObjectID] = []
  }

  /// A routine can build any number of different statements.
  private static let maximumUses = 1000

  var text: String
  /// The text with placeholders for its literals, if its plan has that.
  var template: String?
  var parameters: [String] = []
  /// The last refusal that a routine of the statement has met.
  var refusal: String?
  private var uses: Set<Use> = []

  init(text: String, template: String? = nil, parameters: [String] = []) {
    (self.text, self.template, self.parameters) = (text, template, parameters)
  }

  /// false if a line has it already, as for a trigger's second row or for a second attempt.
  mutating func add(_ use: Use) -> Bool {
    if uses.count == Self.maximumUses { uses = [] }
    return uses.insert(use).inserted
  }
}

extension AuditRules {
  /// Whether a line is due for a use of tables and functions.
  func selects(_ use: AuditedStatement.Use, _ access: [RequiredAccess], in image: Image) -> Bool {
    let readsUserTable = use.read.contains { image.relation($0) != nil && !use.written.contains($0) }
    if classes.contains(use.kind), use.kind != .read || recordsCatalog { return true }
    if classes.contains(.read) && readsUserTable || classes.contains(.function) && !use.called.isEmpty { return true }
    guard let role = image.role(named: role) else { return false }
    // Privileges of owners and of PUBLIC do not count.
    let auditors = image.inheritedRoles(of: role.id)
    return access.contains { needed in
      let onSchema = image.relation(needed.relation).flatMap { image.grants[$0.schemaID] } ?? []
      return ((image.grants[needed.relation] ?? []) + onSchema.filter { $0.scope == .contents }).contains { grant in
        guard let grantee = grant.grantee, auditors.contains(grantee) else { return false }
        guard case .column(let attribute) = grant.scope else {
          return !grant.privileges.isDisjoint(with: needed.privileges)
        }
        return !grant.privileges.isDisjoint(with: needed.columns[attribute] ?? [])
      }
    }
  }
}

extension Statement {
  /// nil for a statement whose plan is audited.
  package var auditClass: AuditRules.Class? {
    switch self {
    case .select, .insert, .update, .delete, .merge, .call, .copy: nil
    case .truncate: .write
    case .block: .function
    case .createRole, .alterRole, .dropRole, .grant, .dropOwned, .reassignOwned, .storeSetting(_?, _, _): .role
    case .createTable, .alterTable, .alterObject, .createIndex, .createSequence, .alterSequence, .createView,
      .createSchema, .createDatabase, .createTableAs, .refresh, .type, .createExtension, .comment, .drop, .routine,
      .attachment, .publication, .statistics, .storeSetting, .reorganize:
      .ddl
    case .set, .reset, .setTransaction, .resetAll: .set
    case .listen, .unlisten, .notify, .explain, .transaction, .show, .prepare, .execute, .deallocate, .cursor, .discard,
      .lockTables, .analyze, .vacuum, .maintenance, .unsupported:
      .misc
    }
  }
}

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
  private static let maximumBytes = 1 << 20
  /// Of the client's text in a statement's later lines. A long script may have thousands of those.
  private static let repeatedBytes = 200

  var text: String
  /// The text with placeholders for its literals, if its plan has that.
  var template: String?
  var parameters: [String] = []
  /// The last refusal that a routine of the statement has met.
  var refusal: String?
  private var uses: Set<Use> = []
  private var repeated: String?

  init(text: String, template: String? = nil, parameters: [String] = []) {
    (self.text, self.template, self.parameters) = (text, template, parameters)
  }

  /// false if a line has it already, as for a trigger's second row or for a second attempt.
  mutating func add(_ use: Use) -> Bool {
    if uses.count == Self.maximumUses { uses = [] }
    return uses.insert(use).inserted
  }

  /// For its next line. Only the first has the whole text and the parameters.
  mutating func shown(isQuery: Bool) -> (text: String, parameters: [String]) {
    if let repeated { return (repeated, []) }
    let shown = isQuery ? text : PasswordMask.shown(text)
    repeated = Self.cut(shown, at: Self.repeatedBytes)
    return (Self.cut(shown), shown == text ? parameters.map { Self.cut($0) } : [])
  }

  static func cut(_ text: String, at bytes: Int = maximumBytes) -> String {
    guard case let rest = text.utf8.count - bytes, rest > 0 else { return text }
    return String(decoding: text.utf8.prefix(bytes), as: UTF8.self) + " [and \(rest) more bytes]"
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
    func grants(on id: ObjectID) -> [PrivilegeGrant] {
      let onSchema = image.relation(id).flatMap { image.grants[$0.schemaID] } ?? []
      return ((image.grants[id] ?? []) + onSchema.filter { $0.scope == .contents }).filter {
        $0.grantee.map(auditors.contains) == true
      }
    }
    return access.contains { needed in
      // Relatives may number their columns differently, so a grant on any of those counts.
      let ofRelatives = image.tables(sharingRowsWith: needed.relation).flatMap(grants)
      if ofRelatives.contains(where: { !$0.privileges.isDisjoint(with: needed.privileges) }) { return true }
      return grants(on: needed.relation).contains { grant in
        guard case .column(let attribute) = grant.scope else {
          return !grant.privileges.isDisjoint(with: needed.privileges)
        }
        return !grant.privileges.isDisjoint(with: needed.columns[attribute] ?? [])
      }
    }
  }
}

extension Image {
  /// The table's partitions and child tables, and the tables of which it is one.
  fileprivate func tables(sharingRowsWith id: ObjectID) -> [ObjectID] {
    func ancestors(of id: ObjectID) -> [ObjectID] {
      let parents = tables[id]?.partition.map { [$0.parentID] } ?? inheritance.parents(of: id).map(\.id)
      return parents + parents.flatMap(ancestors)
    }
    return ancestors(of: id) + (family(of: id) + inheritance.descendants(of: id)).map(\.id).filter { $0 != id }
  }
}

extension Statement {
  /// nil for a statement that is audited with its tables.
  package var auditClass: AuditRules.Class? {
    switch self {
    case .select, .insert, .update, .delete, .merge, .call, .copy, .truncate: nil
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

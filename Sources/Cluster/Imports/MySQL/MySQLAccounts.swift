import Metadata

/// The accounts of a MySQL source that have privileges on the database or define its objects, as roles of the cluster.
struct MySQLAccounts {
  private(set) var roles: [ImportedRole] = []
  /// PUBLIC has the empty name.
  private(set) var rights: [(role: String, rights: [MySQLGrantTables.Right])] = []
  private(set) var findings: [ImportFinding] = []

  /// nil if the user may not read the grant tables.
  init?(of source: MySQLDatabase, _ plan: ImportPlan, scope: MySQLGrantTables.Scope = .existingObjects) throws {
    let all: [MySQLGrantTables.Account]
    do { all = try MySQLGrantTables(source, plan, scope: scope).accounts.values.sorted { $0.text < $1.text } } catch let
      failure
      as ImportFailure
    {
      guard failure.cause == .denied else { throw failure }
      return nil
    }
    // Local administrators, and the server's own accounts, have nothing to do with this database.
    var names = Set(
      all.filter { $0.isDefiner || $0.isNamedInGrants || !$0.rights.isEmpty && ($0.host == "%" || $0.isRole) }.map(
        \.user))
    while let member = all.first(where: { !names.contains($0.user) && $0.groups.contains { names.contains($0.name) } })
    {
      names.insert(member.user)
    }
    for name in names.sorted() where !name.isEmpty { add(all.filter { $0.user == name }, among: names) }
    findings += roles.findings(plan)
  }

  /// The cluster has one role for all hosts. It gets only what the accounts that it stands for have in common.
  private mutating func add(_ namesakes: [MySQLGrantTables.Account], among names: Set<String>) {
    let main = namesakes.first { $0.host == "%" } ?? namesakes[0]
    let accounts = namesakes.filter { main.host != "%" || $0.host == "%" || $0.isDefiner }
    let common = Set(accounts.flatMap(\.rights)).filter { right in accounts.allSatisfy { $0.has(right) } }
    let isPublic = main.isRole && main.user == "PUBLIC"
    rights.append((isPublic ? "" : main.user, common.sorted { $0.text < $1.text }))
    guard !isPublic else { return }
    if namesakes.contains(where: { $0.rights != common }) {
      let list = accounts.map(\.text).joined(separator: " and ")
      findings.append(
        .note("The accounts named \(main.user) become one role, with only the privileges common to \(list)."))
    }
    var role = ImportedRole(
      name: main.user, options: ["INHERIT", "CONNECTION LIMIT \(main.connectionLimit)"], verifier: main.verifier)
    role.isStrict = !accounts.allSatisfy(\.createsAnywhere)
    if accounts.allSatisfy(\.isSuperuser) { role.privilegedOptions = ["SUPERUSER"] }
    if accounts.contains(where: { $0.isDefiner && !$0.ownsData }) {
      role.definedObject = "its views and stored programs"
    }
    for account in accounts where !account.exists {
      role.isMissingDefiner = true
      findings.append(.note("The definer \(account.text) does not exist, so the role \(main.user) gets no privileges."))
    }
    for group in main.groups where names.contains(group.name) && group.name != main.user {
      if accounts.allSatisfy({ $0.groups.contains { $0.name == group.name && $0.isActive } }) {
        role.groups.append((group.name, group.isAdmin))
      } else if !main.ownsData {
        findings.append(
          .note("The role \(main.user) does not become a member of \(group.name), which is not its default role."))
      }
    }
    if !main.isLocked, !main.isRole {
      if main.host == "%", !main.requiresTLS {
        role.options.append("LOGIN")
      } else {
        findings.append(
          .note(
            "A new role \(main.user) cannot log in, because Kunlog's roles lack the \(main.requiresTLS ? "REQUIRE clause" : "host") of "
              + "\(main.text). Restrict it in the access file, then run ALTER ROLE \(main.user) LOGIN."))
      }
      if main.verifier == nil {
        findings.append(.note("The account \(main.text) has no password that Kunlog can check."))
      }
    }
    roles.append(role)
  }
}

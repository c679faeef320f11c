import Metadata
import SQLTypes

/// Compares owners, grants and roles. An import leaves some out, so a baseline lists the differences that it has made itself.
struct PrivilegeComparison {
  /// The moment of a baseline.
  enum Moment: String {
    case copy = "privileges at the copy"
    case cutover = "privileges at the cutover"
  }

  private let plan: ImportPlan
  private let sides: (source: any Database, target: any Database, cluster: PostgresDatabase)
  private let versions: CopiedVersions
  private var source: Privileges
  private var copy: Privileges

  /// Reads both sides.
  init(_ run: ImportRun, source: any Database, target: any Database) throws {
    let cluster = try run.destination.connect()
    (plan, sides, versions) = (run.plan, (source, target, cluster), try CopiedVersions(run.plan, in: cluster))
    self.source = try source.privileges(run.plan, cluster: nil)
    copy = try target.privileges(run.plan, cluster: cluster)
  }

  private static func hash(_ text: String) -> String { String(text.utf8.fnvHash, radix: 36) }

  private func describe(_ entry: Privileges.Entry) -> String {
    "\(entry.text) only in the \(copy.entries.contains(entry) ? "cluster" : "source")"
  }

  /// - Parameter earlier: the source before the copy. What has changed there since is not the import's doing.
  func storeBaseline(at moment: Moment, earlier: Privileges? = nil) throws {
    let changed = earlier?.entries.symmetricDifference(source.entries) ?? []
    let differences = source.entries.symmetricDifference(copy.entries).subtracting(changed).map(describe)
    let texts = differences + source.objects.intersection(copy.objects)
    try versions.set(moment.rawValue, to: texts.map(Self.hash).sorted().joined(separator: " "))
  }

  /// Throws if the sides have come to differ. Without a baseline it compares nothing.
  func check(since moment: Moment) throws {
    guard let stored = versions[moment.rawValue] else { return }
    let baseline = Set(stored.split(separator: " " as Character).map(String.init))
    let differences = source.entries.symmetricDifference(copy.entries)
      .filter { matters($0, since: moment, isOldObject: baseline.contains(Self.hash($0.object))) }
      .map(describe).filter { !baseline.contains(Self.hash($0)) }
    guard differences.isEmpty else {
      throw ImportFailure("\(Proof.list(differences.sorted())). Run the same GRANT, REVOKE or ALTER on both sides")
    }
  }

  /// Its result must hold while writes are stopped. It reads only the side that had them.
  mutating func checkAgain(since moment: Moment) throws {
    guard versions[moment.rawValue] != nil else { return }
    switch moment {
    case .copy: source = try sides.source.privileges(plan, cluster: nil)
    case .cutover: copy = try sides.target.privileges(plan, cluster: sides.cluster)
    }
    try check(since: moment)
  }

  /// - Parameter entry: only one side has it.
  private func matters(_ entry: Privileges.Entry, since moment: Moment, isOldObject: Bool) -> Bool {
    // An object that one side lacks is a matter of the schema.
    let isShared = source.objects.contains(entry.object) && copy.objects.contains(entry.object)
    if entry.isOnRole {
      // The cutover copies roles. A role may need further attributes for the cluster's other databases.
      return moment == .cutover && (isShared || isOldObject) && !(entry.isRoleAttribute && copy.entries.contains(entry))
    }
    func ownsCopy(_ role: String) -> Bool {
      copy.entries.contains(.init(object: entry.object, part: entry.part, privilege: Privileges.ownership, role: role))
    }
    switch entry.privilege {
    case _ where !isShared: return false
    case Privileges.ownersRevoke: return moment == .copy && plan.keepsOwners
    // An operator who creates an object on both sides may have another name on each.
    case Privileges.ownership: return plan.keepsOwners && isOldObject || !ownsCopy(plan.owner)
    default: return copy.entries.contains(entry) || !ownsCopy(entry.role)
    }
  }
}

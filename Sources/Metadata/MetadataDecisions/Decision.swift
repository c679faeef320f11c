import Metadata
import SQLTypes

/// A decision under way: the events so far, and the image after them. The deciders, one for each kind of command, share
/// it, and with it the checks that several of them need.
final class Decision {
  private(set) var image: Image
  private(set) var events: [Event] = []
  /// The feature level that this program supports.
  let understood: UInt32
  /// The image without the transaction with whose commit the events take effect; nil: they do at once.
  let committed: Image?

  init(image: Image, understood: UInt32, committed: Image? = nil) {
    self.image = image
    self.understood = understood
    self.committed = committed
  }

  /// Adds an event; later checks use the image after it.
  func emit(_ event: Event) {
    events.append(event)
    // The record's index is not known yet; versions are set when the record is applied.
    image.apply(event, at: image.index + 1)
  }

  /// Replaces the events by others that lead to the same image.
  func replaceEvents(by others: [Event]) { events = others }

  /// Adds an event on which nothing later in this decision depends.
  func emitLast(_ event: Event) { events.append(event) }

  /// Runs `body`, and takes back its events if it throws.
  func attempt(_ body: () throws(Rejection) -> Void) throws(Rejection) {
    let before = (image, events)
    do throws(Rejection) {
      try body()
    } catch {
      (image, events) = before
      throw error
    }
  }

  /// A plain loop, for the reason given at `RequestDecider`.
  var hasOnlyNotesAndOutcomes: Bool {
    var place = 0
    while place < events.count {
      switch events[place] {
      case .noteRecorded: break
      case let event: if !event.isOutcome { return false }
      }
      place += 1
    }
    return true
  }

  /// The next free id. It is used up when an event contains it.
  var nextID: ObjectID { image.nextObjectID }

  /// Refuses features that some of the cluster's programs may not support.
  func require(_ level: UInt32, _ what: String) throws(Rejection) {
    guard image.featureLevel >= level else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "\(what) need feature level \(level), and the cluster is at \(image.featureLevel)",
        hint: "Once every process runs this version of kunlog, raise the level: kunlog cluster upgrade.")
    }
  }

  func checkName(_ name: String) throws(Rejection) {
    guard !name.isEmpty else { throw Rejection(.syntaxError, "zero-length delimited identifier at or near \"\"\"\"") }
    guard name.utf8.count <= nameLengthLimit, !name.utf8.contains(0) else {
      throw Rejection(.nameTooLong, "identifier \"\(name)\" is longer than \(nameLengthLimit) bytes")
    }
  }

  /// The schema for a new relation, whose name must be free there.
  func checkNewRelation(_ name: String, in schemaID: ObjectID) throws(Rejection) {
    try checkName(name)
    guard let schema = image.schemas[schemaID] else {
      throw Rejection(.undefinedObject, "schema with OID \(schemaID) does not exist")
    }
    guard schema.id != WellKnown.catalogSchema else {
      throw Rejection(
        .insufficientPrivilege, "permission denied to create \"pg_catalog.\(name)\"",
        detail: "System catalog modifications are currently disallowed.")
    }
    if image.relationNames[RelationKey(schemaID: schemaID, name: name)] != nil {
      throw Rejection(.duplicateTable, "relation \"\(name)\" already exists", subject: name)
    }
  }

  func checkRole(_ id: ObjectID) throws(Rejection) {
    if let predefined = PredefinedRole(id) {
      throw Rejection(
        .reservedName, "role name \"\(predefined.name)\" is reserved",
        detail: "Predefined roles cannot be changed, and own nothing.")
    }
    guard image.roles[id] != nil else {
      throw Rejection(.undefinedObject, "role with OID \(id) does not exist", cause: .roleName)
    }
  }

  /// Changes a table's definition.
  ///
  /// - Parameter changesTablets: what its tablets hold of it changes.
  func alter(
    _ id: ObjectID, changesTablets: Bool, _ change: (inout TableDefinition) -> Void
  ) throws(Rejection) {
    guard var table = image.tables[id] else { return }
    for tablet in image.tablets(of: id) where changesTablets { try checkNotCut(tablet, table.name) }
    change(&table)
    table.version &+= 1
    emit(.tableAltered(table, changesTablets: changesTablets))
  }

  /// Refuses to change a tablet's rows through the log while it is fenced.
  func checkNotCut(_ tablet: TabletDefinition, _ table: String) throws(Rejection) {
    guard let migration = image.migrations.open(of: tablet.id), !migration.plan.options.givesWay,
      migration.phase == .writesCut || migration.phase == .reversing
    else { return }
    throw Rejection(
      .serializationFailure, "table \"\(table)\" is changing its shard at this moment",
      detail: "It is \(migration.text).", hint: "Try again: writes are cut for a moment only.")
  }

  static var cascadeHint: String { "Use DROP ... CASCADE to drop the dependent objects too." }

  /// Refuses commands that are only for tables with their own rows.
  func checkIsPlainTable(_ id: ObjectID, hint: String? = nil) throws(Rejection) {
    guard image.materializedViews[id] != nil, let table = image.tables[id] else { return }
    throw Rejection(.wrongObjectType, "\"\(table.name)\" is not a table", hint: hint)
  }

  static var remarkLengthLimit: Int { 1_024 }

  func checkRemark(_ text: String) throws(Rejection) {
    guard text.utf8.count <= Self.remarkLengthLimit else {
      throw Rejection(
        .invalidParameterValue, "a reason has at most \(Self.remarkLengthLimit) bytes, not \(text.utf8.count)")
    }
  }
}

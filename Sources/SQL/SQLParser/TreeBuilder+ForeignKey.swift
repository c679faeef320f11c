import SQLTree
import SQLTypes

extension TreeBuilder {
  func foreignKey(_ body: JSONValue) throws(SQLError) -> ForeignKeyDeclaration {
    guard let table = body["pktable"] else { throw SQLError(.internalError, "REFERENCES without a table") }
    var key = ForeignKeyDeclaration(
      columns: body.names("fk_attrs"), table: relationName(table), referencedColumns: body.names("pk_attrs"))
    key.onUpdate = Self.action(body.string("fk_upd_action"))
    key.onDelete = Self.action(body.string("fk_del_action"))
    key.setColumns = body.names("fk_del_set_cols")
    key.isMatchFull = body.string("fk_matchtype") == "f"
    key.isDeferrable = body.flag("deferrable")
    key.isInitiallyDeferred = body.flag("initdeferred")
    return key
  }

  private static func action(_ letter: String) -> ForeignKeyDeclaration.Action {
    switch letter {
    case "r": .restrict
    case "c": .cascade
    case "n": .setNull
    case "d": .setDefault
    default: .noAction
    }
  }

  /// The constraints of a column. The grammar lists DEFERRABLE and similar words as constraints of their own, which
  /// belong to the one before (`transformConstraintAttrs` in PostgreSQL's parse_utilcmd.c).
  func columnConstraints(_ values: [JSONValue]) throws(SQLError) -> [ConstraintDeclaration] {
    var constraints: [ConstraintDeclaration] = []
    for value in values {
      let body = value["Constraint"] ?? value
      if body.string("contype") == "CONSTR_ATTR_NOT_ENFORCED" { throw unsupported("NOT ENFORCED", at: body.location) }
      if body.string("contype") == "CONSTR_ATTR_ENFORCED" { continue }
      if constraints.last?.isKey == true, body.string("contype").hasPrefix("CONSTR_ATTR_") {
        let words = ["CONSTR_ATTR_DEFERRABLE", "CONSTR_ATTR_DEFERRED"]
        if words.contains(body.string("contype")) { constraints[constraints.count - 1].isDeferrable = true }
        if body.string("contype") == words[1] { constraints[constraints.count - 1].isInitiallyDeferred = true }
        continue
      }
      guard case .foreignKey(var key)? = constraints.last?.kind, body.string("contype").hasPrefix("CONSTR_ATTR_") else {
        constraints.append(try constraint(body))
        continue
      }
      switch body.string("contype") {
      case "CONSTR_ATTR_DEFERRABLE": key.isDeferrable = true
      case "CONSTR_ATTR_DEFERRED":
        key.isDeferrable = true
        key.isInitiallyDeferred = true
      case "CONSTR_ATTR_NOT_DEFERRABLE":
        guard !key.isInitiallyDeferred else {
          throw SQLError(
            .syntaxError, "constraint declared INITIALLY DEFERRED must be DEFERRABLE", position: body.location + 1)
        }
        key.isDeferrable = false
      default: key.isInitiallyDeferred = false
      }
      constraints[constraints.count - 1].kind = .foreignKey(key)
    }
    return constraints
  }
}

extension ConstraintDeclaration {
  /// Whether it is a primary key or a unique constraint.
  var isKey: Bool {
    switch kind {
    case .primaryKey, .unique: true
    default: false
    }
  }
}

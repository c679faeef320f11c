/// Keeps a clause from being skipped in silence: a statement whose tree has a field that `TreeBuilder` has not read is refused,
/// unless the field is listed here. The parser omits fields that are zero, false or empty.
enum UnreadFields {
  /// Fields by `name`, or by `owner.name`.
  private static let harmless = Set(
    [places, implied, readAsText, ignored].flatMap { $0.split(whereSeparator: \.isWhitespace).map(String.init) })

  private static let places = """
    arg_location name_location payload_location list_start list_end rexpr_list_start rexpr_list_end
    """

  /// They follow from other fields, or have a meaning only where they are read.
  private static let implied = """
    typemod relpersistence funcformat roletype objfuncargs behavior arrayBounds.Integer args.Integer
    ATAlterConstraint.alterDeferrability ATAlterConstraint.is_enforced AlterPublicationStmt.action AlterRoleStmt.action
    ColumnDef.is_local Constraint.contype Constraint.generated_when Constraint.initially_valid Constraint.is_enforced
    DeallocateStmt.isall DefElem.defaction DefineStmt.oldstyle IndexElem.nulls_ordering IndexElem.ordering
    JsonArrayQueryConstructor.absent_on_null JsonIsPredicate.format JsonTable.lateral
    MergeSupportFunc.msftype MergeWhenClause.override
    MultiAssignRef.ncolumns NamedArgExpr.argnumber PublicationObjSpec.pubobjtype RangeFunction.is_rowsfrom
    RenameStmt.relationType RowExpr.row_format SQLValueFunction.typmod TypeName.typmods VariableSetStmt.jumble_args
    intoClause.onCommit
    """

  /// The catalog keeps their text, which is parsed when it is used.
  private static let readAsText = """
    AlterPolicyStmt.qual AlterPolicyStmt.with_check CreatePolicyStmt.qual CreatePolicyStmt.with_check
    CreateTrigStmt.whenClause RuleStmt.whereClause actions.DeleteStmt actions.InsertStmt actions.NotifyStmt
    actions.SelectStmt actions.UpdateStmt sql_body.List sql_body.ReturnStmt
    """

  /// They change no result.
  private static let ignored = """
    concurrent grantor ColumnDef.compression ColumnDef.storage_name Constraint.indexspace CreateTrigStmt.constrrel
    DropdbStmt.options IndexElem.collation IndexElem.opclass IndexElem.opclassopts VacuumRelation.va_cols
    VacuumStmt.options pathspec.name
    """

  /// The SQL of the fields whose names would tell a user nothing.
  private static let clauses = [
    "without_overlaps": "WITHOUT OVERLAPS", "fk_with_period": "PERIOD", "pk_with_period": "PERIOD",
    "alterInheritability": "ALTER CONSTRAINT … INHERIT", "noinherit": "ALTER CONSTRAINT … NO INHERIT",
  ]

  /// The clause to refuse; nil if everything was read.
  static func first(in statement: JSONValue) -> String? {
    statement.firstUnreadField { !harmless.contains($1) && !harmless.contains("\($0).\($1)") }.map {
      clauses[$0.name] ?? "the clause \"\($0.name)\" of \(TreeBuilder.words($0.owner))"
    }
  }
}

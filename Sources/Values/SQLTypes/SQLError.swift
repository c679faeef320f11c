/// An error as sent to a PostgreSQL client: SQLSTATE, message and the optional fields of an ErrorResponse
/// (PostgreSQL 15 manual, 55.8).
package struct SQLError: Error, Sendable, Hashable {
  /// Tells apart errors that share their SQLSTATE. Other targets add the causes that concern only them. Shards send the raw values.
  package struct Cause: Sendable, Hashable {
    package let rawValue: String

    package init(_ name: String) { rawValue = name }

    /// nil for an empty text.
    package init?(rawValue: String) {
      guard !rawValue.isEmpty else { return nil }
      self.rawValue = rawValue
    }

    /// The transaction was rolled back because one of its tables moves. A retry can succeed.
    package static let tableMoved = Cause("table_moved")
    /// The metadata log has aborted the transaction, because a prepared shard had waited too long for the others.
    package static let slowCommit = Cause("slow_commit")
    /// Definitions of another open transaction are in the way. A retry can succeed once it has ended.
    package static let openDefinitions = Cause("open_definitions")
    /// Bytes are not a value in a type's binary format.
    package static let malformedBinary = Cause("malformed_binary")

    // MySQL has an error number of its own for each of these.
    package static let notInFromClause = Cause("not_in_from_clause")
    package static let missingView = Cause("missing_view")
    package static let noSchemaSelected = Cause("no_schema_selected")
    package static let stillReferenced = Cause("still_referenced")
    package static let columnRange = Cause("column_range")
    package static let routinePrivilege = Cause("routine_privilege")
    package static let allowedTruncation = Cause("allowed_truncation")
    package static let noPartition = Cause("no_partition")
    package static let otherPartition = Cause("other_partition")
    package static let keyLacksPartitionColumns = Cause("key_lacks_partition_columns")
    package static let statementTimeout = Cause("statement_timeout")
    package static let ungroupedColumn = Cause("ungrouped_column")
    package static let subqueryColumnCount = Cause("subquery_column_count")
    package static let setOperationColumnCount = Cause("set_operation_column_count")
    package static let roleName = Cause("role_name")
  }

  private struct Fields: Hashable {
    var sqlState: SQLState
    var message: String
    var position: Int?
    var detail, hint, schema, table, column, constraint, dataType, context, routine: String?
  }

  /// The fields are behind one reference. Every `try` would otherwise have code that copies them all.
  private final class Box: Sendable {
    let fields: Fields
    let cause: Cause?
    let subject: String?
    let parameterIndex: Int?

    init(_ fields: Fields, cause: Cause? = nil, subject: String? = nil, parameterIndex: Int? = nil) {
      (self.fields, self.cause, self.subject, self.parameterIndex) = (fields, cause, subject, parameterIndex)
    }
  }

  private var box: Box

  private mutating func change(_ body: (inout Fields) -> Void) {
    var fields = box.fields
    body(&fields)
    box = Box(fields, cause: cause, subject: subject, parameterIndex: parameterIndex)
  }

  /// Errors are equal if clients see the same.
  package static func == (left: SQLError, right: SQLError) -> Bool { left.box.fields == right.box.fields }
  package func hash(into hasher: inout Hasher) { hasher.combine(box.fields) }

  /// The five-character code.
  package var sqlState: SQLState {
    get { box.fields.sqlState }
    set { change { $0.sqlState = newValue } }
  }
  /// The primary message, in PostgreSQL's words.
  package var message: String {
    get { box.fields.message }
    set { change { $0.message = newValue } }
  }
  /// A second sentence with details.
  package var detail: String? {
    get { box.fields.detail }
    set { change { $0.detail = newValue } }
  }
  /// What the user can do.
  package var hint: String? {
    get { box.fields.hint }
    set { change { $0.hint = newValue } }
  }
  /// The position in the statement, in characters, from 1.
  package var position: Int? {
    get { box.fields.position }
    set { change { $0.position = newValue } }
  }
  /// The schema that the error concerns.
  package var schema: String? {
    get { box.fields.schema }
    set { change { $0.schema = newValue } }
  }
  /// The table that the error concerns.
  package var table: String? {
    get { box.fields.table }
    set { change { $0.table = newValue } }
  }
  /// The column that the error concerns.
  package var column: String? {
    get { box.fields.column }
    set { change { $0.column = newValue } }
  }
  /// The constraint that was violated.
  package var constraint: String? {
    get { box.fields.constraint }
    set { change { $0.constraint = newValue } }
  }
  /// The data type that the error concerns.
  package var dataType: String? {
    get { box.fields.dataType }
    set { change { $0.dataType = newValue } }
  }
  /// The context outside the statement's text, for example a line of COPY's data.
  package var context: String? {
    get { box.fields.context }
    set { change { $0.context = newValue } }
  }
  /// The PostgreSQL routine that reports it, for drivers that distinguish errors with the same code by it.
  package var routine: String? {
    get { box.fields.routine }
    set { change { $0.routine = newValue } }
  }
  /// What the server decides by, instead of the message. Clients do not see it.
  package var cause: Cause? { box.cause }
  /// The name that is missing or taken, or the values of a duplicate key. MySQL's wording of the error shows it.
  package var subject: String? { box.subject }
  /// The index of the parameter whose type could not be inferred, from 0. Clients do not see it.
  package var parameterIndex: Int? { box.parameterIndex }

  /// Makes an error from its code and message, with optional fields.
  @inline(never)
  package init(
    _ sqlState: SQLState, _ message: String, detail: String? = nil, hint: String? = nil, position: Int? = nil,
    schema: String? = nil, table: String? = nil, column: String? = nil, constraint: String? = nil,
    dataType: String? = nil, context: String? = nil, routine: String? = nil
  ) {
    box = Box(
      Fields(
        sqlState: sqlState, message: message, position: position, detail: detail, hint: hint, schema: schema,
        table: table, column: column, constraint: constraint, dataType: dataType, context: context, routine: routine))
  }

  /// A prepared statement would return other columns than before. Drivers that recognize the routine prepare it again.
  package static let cachedPlanChanged = SQLError(
    .featureNotSupported, "cached plan must not change result type", routine: "RevalidateCachedQuery")

  /// A shard has rolled a transaction back because a move could not wait for it any longer.
  package static let heldMovingTable = SQLError(
    .serializationFailure, "the transaction held a table that moves to another shard", hint: "Retry the transaction."
  ).caused(by: .tableMoved)

  /// 42P18: the type of the parameter with this index could not be inferred.
  package static func untypedParameter(at index: Int) -> SQLError {
    var error = SQLError(.indeterminateDatatype, "could not determine data type of parameter $\(index + 1)")
    error.box = Box(error.box.fields, parameterIndex: index)
    return error
  }

  /// The same error with this cause.
  package func caused(by cause: Cause?) -> SQLError {
    var copy = self
    copy.box = Box(box.fields, cause: cause, subject: subject, parameterIndex: parameterIndex)
    return copy
  }

  /// The same error with this `subject`.
  package func about(_ subject: String?) -> SQLError {
    var copy = self
    copy.box = Box(box.fields, cause: cause, subject: subject, parameterIndex: parameterIndex)
    return copy
  }

  /// The same error with a position, unless it already has one.
  package func at(_ position: Int?) -> SQLError {
    var copy = self
    copy.position = copy.position ?? position
    return copy
  }
}

extension SQLError: CustomStringConvertible {
  package var description: String { "\(message) (SQLSTATE \(sqlState.rawValue))" }
}

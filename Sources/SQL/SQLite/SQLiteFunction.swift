import CSQLite
import SQLTypes

/// The arguments of one call of a function; valid during the call only.
package struct SQLiteArguments {
  let values: UnsafeMutablePointer<OpaquePointer?>?
  /// Number of arguments.
  package let count: Int

  /// Whether an argument is NULL.
  package func isNull(_ index: Int) -> Bool { sqlite3_value_type(values![index]) == SQLITE_NULL }

  /// An argument.
  package subscript(index: Int) -> StoredValue { StoredValue(values![index]) }

  /// An argument, converted to an integer.
  package func integer(_ index: Int) -> Int64 { sqlite3_value_int64(values![index]) }

  /// An argument, converted to a double. The text `NaN` gives NaN.
  package func double(_ index: Int) -> Double {
    let value = values![index]!
    if sqlite3_value_type(value) == SQLITE_TEXT { return (try? FloatText.parseDouble(StoredValue.text(value))) ?? .nan }
    return sqlite3_value_double(value)
  }

  /// An argument, converted to text.
  package func text(_ index: Int) -> String { StoredValue.text(values![index]!) }

  /// nil for NULL and for what is no small numeric.
  func smallDecimal(_ index: Int) -> SmallDecimal? {
    sqlite3_value_type(values![index]) == SQLITE_TEXT ? SmallDecimal(utf8(index)) : nil
  }

  /// The bytes of an argument's text.
  func utf8(_ index: Int) -> UnsafeRawBufferPointer {
    let text = sqlite3_value_text(values![index])
    return UnsafeRawBufferPointer(start: text, count: Int(sqlite3_value_bytes(values![index])))
  }

  /// An argument, converted to bytes.
  package func blob(_ index: Int) -> [UInt8] { StoredValue.blob(values![index]!) }

  /// All arguments.
  package var all: [StoredValue] { (0..<count).map { self[$0] } }

  /// The bytes of all texts and blobs.
  var lengthBytes: Int {
    (0..<count).reduce(0) { sum, index in
      let type = sqlite3_value_type(values![index])
      return type == SQLITE_TEXT || type == SQLITE_BLOB ? sum + Int(sqlite3_value_bytes(values![index])) : sum
    }
  }

  var hasNull: Bool { (0..<count).contains { isNull($0) } }
}

/// A scalar function. An object, so that connections share it.
package final class ScalarFunction: Sendable {
  /// Computes the result, with the context of the connection's session.
  package typealias Body = @Sendable (SQLiteArguments, SessionContext) throws(SQLError) -> StoredValue

  /// Sets the result for usual arguments without allocating; false leaves the call to the body.
  typealias Shortcut =
    @convention(c) (_ context: OpaquePointer?, _ count: Int32, _ arguments: UnsafeMutablePointer<OpaquePointer?>?) ->
    Bool

  /// Its name in SQLite's SQL.
  package let name: String
  /// How many arguments it takes; -1 for any number.
  package let argumentCount: Int
  /// Whether a NULL argument gives NULL without a call.
  package let isStrict: Bool
  /// Whether equal arguments give equal results within a statement (immutable and stable functions in PostgreSQL). Then
  /// SQLite evaluates calls with constant arguments once per run.
  package let isDeterministic: Bool
  /// What it computes.
  package let body: Body
  /// Whether brief work may call it.
  let isBrief: Bool
  let shortcut: Shortcut?

  /// Creates a function, by default strict and deterministic.
  package init(
    _ name: String, _ argumentCount: Int, isStrict: Bool = true, isDeterministic: Bool = true, _ body: @escaping Body
  ) {
    self.name = name
    self.argumentCount = argumentCount
    self.isStrict = isStrict
    self.isDeterministic = isDeterministic
    self.body = body
    isBrief = Self.briefPrefixes.contains(where: name.hasPrefix)
    shortcut = nil
  }

  init(_ function: ScalarFunction, shortcut: Shortcut) {
    (name, argumentCount, isStrict) = (function.name, function.argumentCount, function.isStrict)
    (isDeterministic, body, isBrief) = (function.isDeterministic, function.body, function.isBrief)
    self.shortcut = shortcut
  }

  /// With smaller arguments, no function computes for long.
  private static let watchedBytes = 512

  /// SQLite looks for an interrupt only between calls, and one call may take hours.
  fileprivate func call(
    _ arguments: SQLiteArguments, _ session: SessionContext, in context: OpaquePointer?
  ) throws(SQLError) -> StoredValue {
    // The others may start tasks on the event loop, which must not inherit the test.
    guard isDeterministic, !isBrief, arguments.lengthBytes >= Self.watchedBytes else {
      return try body(arguments, session)
    }
    let database = sqlite3_context_db_handle(context)
    // sqlite3_is_interrupted needs version 3.41. The parser looks at the same flag at each blank.
    let isInterrupted = { sqlite3_exec(database, " ", nil, nil, nil) == SQLITE_INTERRUPT }
    return try Interruption.watching(isInterrupted) { () throws(SQLError) in try body(arguments, session) }
  }
}

/// The running state of an aggregate over one group or window frame.
package protocol AggregateState: AnyObject {
  /// Adds a row.
  func step(_ arguments: SQLiteArguments) throws(SQLError)
  /// Removes the oldest row from a moving window frame.
  func inverse(_ arguments: SQLiteArguments) throws(SQLError)
  /// The result over the present rows.
  func value() throws(SQLError) -> StoredValue
  /// Whether it keeps the arguments of all its rows. They count against the statement's ``MemoryBudget`` then.
  var keepsRows: Bool { get }
}

extension AggregateState {
  /// Most states have a fixed size.
  package var keepsRows: Bool { false }
}

/// An aggregate function, which can also be used with OVER.
package struct AggregateFunction: Sendable {
  /// Its name in SQLite's SQL.
  package let name: String
  /// How many arguments it takes; -1 for any number.
  package let argumentCount: Int
  /// Creates a state. If there are no rows, `value` is called without a `step`.
  package let makeState: @Sendable (SessionContext) -> any AggregateState

  /// Memberwise.
  package init(
    _ name: String, _ argumentCount: Int, _ makeState: @escaping @Sendable (SessionContext) -> any AggregateState
  ) {
    self.name = name
    self.argumentCount = argumentCount
    self.makeState = makeState
  }
}

/// A total order of texts.
package struct Collation: Sendable {
  /// Its name after COLLATE.
  package let name: String
  /// -1, 0, 1.
  package let compare: @Sendable (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Int

  /// Memberwise.
  package init(
    _ name: String, _ compare: @escaping @Sendable (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Int
  ) {
    self.name = name
    self.compare = compare
  }
}

/// A function with its connection's context, as SQLite keeps it.
private final class Registered<Function> {
  let function: Function
  let context: SessionContext

  init(_ function: Function, _ context: SessionContext) {
    self.function = function
    self.context = context
  }

  static func from(_ pointer: UnsafeMutableRawPointer?) -> Registered<Function> {
    Unmanaged<Registered<Function>>.fromOpaque(pointer!).takeUnretainedValue()
  }
}

private func fail(_ context: OpaquePointer?, _ error: SQLError) {
  sqlite3_result_error(context, SQLErrorText.encode(error), -1)
}

extension SQLiteDatabase {
  /// Makes a function callable in the connection's statements.
  package func register(_ function: ScalarFunction, context: SessionContext) throws(SQLiteError) {
    let registered = Unmanaged.passRetained(Registered(function, context))
    let flags = SQLITE_UTF8 | (function.isDeterministic ? SQLITE_DETERMINISTIC : 0)
    let result = sqlite3_create_function_v2(
      handle.pointer, function.name, Int32(function.argumentCount), flags, registered.toOpaque(),
      { context, count, values in
        let data = sqlite3_user_data(context)
        let shortcut = Unmanaged<Registered<ScalarFunction>>.fromOpaque(data!)._withUnsafeGuaranteedRef {
          $0.function.shortcut
        }
        if shortcut?(context, count, values) == true { return }
        let registered = Registered<ScalarFunction>.from(data)
        let arguments = SQLiteArguments(values: values, count: Int(count))
        if registered.function.isStrict, arguments.hasNull { return sqlite3_result_null(context) }
        if registered.context.isBrief, !registered.function.isBrief {
          return fail(context, SQLError(.programLimitExceeded, "the function may take long"))
        }
        do throws(SQLError) {
          // A function copies its arguments, and its result is seldom much larger.
          if let budget = MemoryBudget.current, !budget.isSmall { try budget.require(3 * arguments.lengthBytes) }
          try registered.function.call(arguments, registered.context, in: context).setResult(of: context!)
        } catch {
          fail(context, error)
        }
      }, nil, nil, { Unmanaged<Registered<ScalarFunction>>.fromOpaque($0!).release() })
    guard result == SQLITE_OK else { throw SQLiteError(handle: handle.pointer, result: result) }
  }

  /// Makes an aggregate callable in the connection's statements, with and without OVER.
  package func register(_ function: AggregateFunction, context: SessionContext) throws(SQLiteError) {
    let registered = Unmanaged.passRetained(Registered(function, context))
    let result = sqlite3_create_window_function(
      handle.pointer, function.name, Int32(function.argumentCount), SQLITE_UTF8 | SQLITE_DETERMINISTIC,
      registered.toOpaque(),
      { context, count, values in
        let arguments = SQLiteArguments(values: values, count: Int(count))
        do throws(SQLError) { try aggregateState(context).step(arguments) } catch { fail(context, error) }
      },
      { context in
        let state = takeAggregateState(context)
        // SQLite also ends the groups of a statement that has failed.
        if let refusal = MemoryBudget.current?.refusal { return fail(context, refusal) }
        do throws(SQLError) { try state.value().setResult(of: context!) } catch {
          fail(context, error)
        }
      },
      { context in
        do throws(SQLError) { try aggregateState(context).state.value().setResult(of: context!) } catch {
          fail(context, error)
        }
      },
      { context, count, values in
        let arguments = SQLiteArguments(values: values, count: Int(count))
        do throws(SQLError) { try aggregateState(context).state.inverse(arguments) } catch { fail(context, error) }
      }, { Unmanaged<Registered<AggregateFunction>>.fromOpaque($0!).release() })
    guard result == SQLITE_OK else { throw SQLiteError(handle: handle.pointer, result: result) }
  }

  /// Makes a collation usable in the connection's statements and schemas.
  package func register(_ collation: Collation) throws(SQLiteError) {
    let result = collation.register(at: handle.pointer)
    guard result == SQLITE_OK else { throw SQLiteError(handle: handle.pointer, result: result) }
  }
}

extension Collation {
  /// Returns SQLite's result code.
  func register(at handle: OpaquePointer) -> Int32 {
    let box = Unmanaged.passRetained(CollationBox(self))
    return sqlite3_create_collation_v2(
      handle, name, SQLITE_UTF8, box.toOpaque(),
      { context, leftCount, left, rightCount, right in
        let collation = Unmanaged<CollationBox>.fromOpaque(context!).takeUnretainedValue().collation
        return Int32(
          collation.compare(
            UnsafeRawBufferPointer(start: left, count: Int(leftCount)),
            UnsafeRawBufferPointer(start: right, count: Int(rightCount))))
      }, { Unmanaged<CollationBox>.fromOpaque($0!).release() })
  }
}

private final class CollationBox {
  let collation: Collation

  init(_ collation: Collation) { self.collation = collation }
}

/// The state object of the present group, created at first use. SQLite stores a pointer to it.
private func aggregateState(_ context: OpaquePointer?) -> StateBox {
  let slot = sqlite3_aggregate_context(context, Int32(MemoryLayout<UnsafeMutableRawPointer?>.size))!
    .assumingMemoryBound(to: UnsafeMutableRawPointer?.self)
  if let existing = slot.pointee { return Unmanaged<StateBox>.fromOpaque(existing).takeUnretainedValue() }
  let registered = Registered<AggregateFunction>.from(sqlite3_user_data(context))
  let box = StateBox(registered.function.makeState(registered.context))
  slot.pointee = Unmanaged.passRetained(box).toOpaque()
  return box
}

/// Takes the state object from SQLite at the end of its group.
private func takeAggregateState(_ context: OpaquePointer?) -> any AggregateState {
  let slot = sqlite3_aggregate_context(context, 0)?.assumingMemoryBound(to: UnsafeMutableRawPointer?.self)
  guard let slot, let existing = slot.pointee else {
    let registered = Registered<AggregateFunction>.from(sqlite3_user_data(context))
    return registered.function.makeState(registered.context)
  }
  slot.pointee = nil
  return Unmanaged<StateBox>.fromOpaque(existing).takeRetainedValue().state
}

private final class StateBox {
  /// A row's place in an array that grows by doubling, and in the copy that becomes the result.
  private static let rowBytes = 64

  let state: any AggregateState
  private let budget: MemoryBudget?
  private var keptBytes = 0

  init(_ state: any AggregateState) {
    self.state = state
    budget = state.keepsRows ? MemoryBudget.current : nil
  }

  deinit { budget?.add(-keptBytes) }

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    if let budget {
      // A value is kept once, and twice more while the result is made.
      let bytes = Self.rowBytes + 3 * arguments.lengthBytes
      try budget.take(bytes)
      keptBytes += bytes
    }
    try state.step(arguments)
  }
}

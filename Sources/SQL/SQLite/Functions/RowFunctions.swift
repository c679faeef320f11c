import CSQLite
import SQLTypes

/// Whole rows as texts, so that SQLite's `json_each` can return them: hexadecimal digits of `RowCodec`'s bytes.
enum RowFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_row_pack", -1, isStrict: false) { a, _ in
      var bytes: [UInt8] = []
      for index in 0..<a.count { EncodedValue.append(a.values![index]!, to: &bytes) }
      return .text(ByteaText.hexadecimal(bytes))
    },
    // One value of a packed row, by its place from 0.
    ScalarFunction("pg_row_value", 2) { a, _ throws(SQLError) in
      let packed = try ByteaText.parseHexadecimal(Array(a.text(0).utf8)[...])
      var (start, end) = (0, 0)
      packed.withUnsafeBytes { buffer in
        for _ in 0...max(0, a.integer(1)) {
          start = end
          end += RowCodec.length(at: start, in: buffer) ?? 0
        }
      }
      guard end > start, let value = try? RowCodec.decode(Array(packed[start..<end])).first else {
        throw SQLError(.internalError, "a packed row is damaged")
      }
      return value
    },
    // (name, packed row): a call with more arguments than SQLite allows.
    ScalarFunction("pg_apply", 2) { a, context throws(SQLError) in
      let name = a.text(0)
      guard let function = variadic[name], let connection = context.connection else {
        throw SQLError(.tooManyArguments, "cannot pass more than 127 arguments to this function")
      }
      var values: [OpaquePointer?] = []
      defer { for value in values { sqlite3_value_free(value) } }
      try unpack(try ByteaText.parseHexadecimal(Array(a.utf8(1))[...]), into: &values, connection)
      let pointer = UnsafeMutablePointer<OpaquePointer?>.allocate(capacity: values.count)
      defer { pointer.deallocate() }
      pointer.initialize(from: values, count: values.count)
      let arguments = SQLiteArguments(values: pointer, count: values.count)
      return function.isStrict && arguments.hasNull ? .null : try function.body(arguments, context)
    },
  ]

  private static let variadic = Dictionary(
    (PostgresFunctions.scalars + TranslationFunctions.scalars).filter { $0.argumentCount < 0 && $0.isDeterministic }.map
    {
      ($0.name, $0)
    }, uniquingKeysWith: { first, _ in first })

  /// Only a statement can make SQLite's values. The caller frees them.
  private static func unpack(_ packed: [UInt8], into values: inout [OpaquePointer?], _ connection: SQLiteDatabase)
    throws(SQLError)
  {
    do throws(SQLiteError) {
      let echo = try connection.prepare("SELECT ?1")
      var offset = 0
      while let length = packed.withUnsafeBytes({ echo.bind($0, at: offset, to: 1) }), try echo.step() {
        guard let value = sqlite3_value_dup(sqlite3_column_value(echo.handle, 0)) else {
          throw SQLiteError(extendedCode: SQLITE_NOMEM, message: "out of memory")
        }
        values.append(value)
        echo.reset()
        offset += length
      }
      guard offset == packed.count else {
        throw SQLiteError(extendedCode: SQLITE_ERROR, message: "a packed row is damaged")
      }
    } catch {
      throw error.sqlError
    }
  }
}

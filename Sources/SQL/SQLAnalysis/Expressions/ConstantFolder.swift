import SQLTypes

/// Converts constants without SQLite, so that plain literals reach tablets and pruning as values. Functions return nil
/// for conversions they do not support; the compute node's SQLite then does them.
enum ConstantFolder {
  /// The value of a quoted literal.
  ///
  /// - Parameter session: how the session reads times; asked only if the type has any.
  static func input(
    _ text: String, _ type: SQLType, session: @autoclosure () -> ConversionContext?
  ) throws(SQLError) -> StoredValue? {
    // Names are looked up when the statement runs.
    guard !type.hasPart(where: \.isRegistered) else { return nil }
    if type.hasPart(where: { $0.oid == SQLType.timetz.oid }) { return valueWithOffsets(text, type) }
    guard type.isTemporal else {
      let value = try TypeInput.parse(text, as: type, context: .standard)
      // The planner takes equal constants for the same, and -0 equals 0.
      if case .real(let real) = value, real == 0, real.sign == .minus { return nil }
      return value
    }
    // `now`, `today` and so on depend on the transaction that runs the statement.
    guard ClockLiteral(text, as: type) == nil, let context = session() else { return nil }
    do throws(SQLError) {
      return try TypeInput.parse(text, as: type, context: context)
    } catch {
      // The planner may lack the zone that the literal names.
      if error.sqlState == .invalidParameterValue { return nil }
      throw error
    }
  }

  /// The value of a literal whose times of day all have their offsets. The offset of any other depends on the date.
  private static func valueWithOffsets(_ text: String, _ type: SQLType) -> StoredValue? {
    let other = ConversionContext(timeZone: TimeZoneRule(offsetSeconds: 3_600), dateOrder: .dayMonthYear)
    guard ClockLiteral(text, as: .timestamp) == nil,
      let value = try? TypeInput.parse(text, as: type, context: .standard),
      value == (try? TypeInput.parse(text, as: type, context: other))
    else { return nil }
    return value
  }

  /// Casts a constant from one type to another.
  static func cast(
    _ value: StoredValue, from source: SQLType, to target: SQLType
  ) throws(SQLError) -> StoredValue? {
    switch (value, target.oid) {
    case (.null, _): return .null
    case (.integer(let integer), SQLType.int8.oid) where isInteger(source): return .integer(integer)
    case (.integer(let integer), SQLType.int4.oid) where isInteger(source):
      return Int32(exactly: integer).map { .integer(Int64($0)) }
    case (.integer(let integer), SQLType.int2.oid) where isInteger(source):
      return Int16(exactly: integer).map { .integer(Int64($0)) }
    case (.integer(let integer), SQLType.oid.oid) where isInteger(source):
      return UInt32(exactly: integer).map { .integer(Int64($0)) }
    case (.integer(let integer), SQLType.numeric.oid) where isInteger(source): return .text(String(integer))
    case (.integer(let integer), SQLType.float8.oid) where isInteger(source): return .real(Double(integer))
    case (.blob, _) where source.isUUID && target.isUUID: return value.convertingUUID(to: target)
    case (.text(let text), SQLType.float8.oid) where source.oid == SQLType.numeric.oid:
      return try? TypeInput.parse(text, as: .float8, context: .standard)
    default: return nil
    }
  }

  private static func isInteger(_ type: SQLType) -> Bool {
    [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid].contains(type.oid)
  }

  /// Applies the type's modifier to a constant.
  static func modify(_ value: StoredValue, to type: SQLType, isExplicit: Bool) throws(SQLError) -> StoredValue? {
    switch (value, type.oid) {
    case (.null, _): return .null
    case (.text(let text), SQLType.varchar.oid), (.text(let text), SQLType.bpchar.oid):
      return .text(try CharacterLength.fit(text, to: type, isExplicit: isExplicit))
    case (.text(let text), SQLType.numeric.oid):
      return .text(try NumericValue(stored: text).fitted(to: type).text)
    default: return nil
    }
  }
}

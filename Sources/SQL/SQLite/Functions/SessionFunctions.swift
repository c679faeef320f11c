import Glibc
import SQLTypes

/// Functions that depend on the session.
enum SessionFunctions {
  static let all: [ScalarFunction] = session + settings + types

  private static func session(
    _ name: String, _ body: @escaping @Sendable (SessionContext) -> StoredValue
  ) -> ScalarFunction {
    ScalarFunction("pg_\(name)", 0) { _, context throws(SQLError) in body(context) }
  }

  private static let session: [ScalarFunction] = [
    session("current_user") { .text($0.user) },
    session("session_user") { .text($0.sessionUser) },
    session("current_database") { .text($0.database) },
    session("current_schema") { .optional($0.searchPath.first) },
    session("version") {
      .text("PostgreSQL \(PostgreSQLVersion(setting: $0.settings[PostgreSQLVersion.settingName]).text) (Kunlog)")
    },
    session("backend_pid") { .integer(Int64($0.backendProcessID)) },
    // A compute node replaces these three.
    session("client_address") { _ in .null }, session("server_address") { _ in .null },
    session("txid_current") { .integer($0.transactionID) },
    ScalarFunction("pg_current_schemas", 1) { a, context throws(SQLError) in
      let implicit = a.integer(0) != 0 && !context.searchPath.contains("pg_catalog") ? ["pg_catalog"] : []
      return .text(ArrayText.text(implicit + context.searchPath))
    },
    // The tablet, then the row's key: whether no other transaction has locked the row (SKIP LOCKED).
    ScalarFunction("pg_row_is_free", -1, isStrict: false, isDeterministic: false) { a, context throws(SQLError) in
      guard let isHeld = context.isRowHeld else { return .integer(1) }
      var key: [UInt8] = []
      for index in 1..<a.count { EncodedValue.append(a.values![index]!, to: &key) }
      return .integer(isHeld(a.integer(0), key) ? 0 : 1)
    },
    ScalarFunction("pg_sleep", 1, isDeterministic: false) { a, _ throws(SQLError) in
      throw SQLError(.featureNotSupported, "pg_sleep is not supported inside a larger query")
    },
  ]

  private static let settings: [ScalarFunction] = [
    ScalarFunction("pg_current_setting", -1, isDeterministic: false) { a, context throws(SQLError) in
      let name = a.text(0)
      if let value = setting(name, context) { return .text(value) }
      if a.count > 1, a.integer(1) != 0 { return .null }
      throw SQLError(.undefinedObject, "unrecognized configuration parameter \"\(name)\"")
    },
    ScalarFunction("pg_set_config", 3, isStrict: false, isDeterministic: false) { a, context throws(SQLError) in
      if a.isNull(0) { throw SQLError(.nullValueNotAllowed, "SET requires parameter name") }
      let value = a.isNull(1) ? "" : a.text(1)
      do {
        if let onSetConfig = context.onSetConfig {
          try onSetConfig(a.text(0), value, a.integer(2) != 0)
        } else {
          context.settings[a.text(0).lowercased()] = value
        }
      } catch let error as SQLError {
        throw error
      } catch {
        throw SQLError(.internalError, "\(error)")
      }
      return .text(setting(a.text(0), context) ?? value)
    },
  ]

  private static func setting(_ name: String, _ context: SessionContext) -> String? {
    switch name.lowercased() {
    case "timezone": return context.conversion.timeZone.name
    case "datestyle": return context.settings["datestyle"] ?? "ISO, \(context.conversion.dateOrder.rawValue)"
    case "search_path": return context.settings["search_path"] ?? context.searchPath.joined(separator: ", ")
    case let key: return context.settings[key] ?? context.unusedSettings[key]
    }
  }

  private static let types: [ScalarFunction] = [
    ScalarFunction("pg_typeof", 2, isStrict: false) { a, _ throws(SQLError) in .integer(Int64(a.type(0).oid)) },
    ScalarFunction("pg_format_type", 2, isStrict: false) { a, context throws(SQLError) in
      if a.isNull(0) { return .null }
      let modifier = a.isNull(1) ? -1 : Int32(truncatingIfNeeded: a.integer(1))
      let oid = UInt32(truncatingIfNeeded: a.integer(0))
      if oid == 0 { return .text("-") }
      if modifier < -1, let text = context.conversion.nameObject(DumpComment.type, modifier.magnitude) {
        return .text(text)
      }
      // In a dump, `character` would mean one character.
      if !a.isNull(1), modifier < 0, oid == SQLType.bpchar.oid || oid == SQLType.bpcharArray.oid {
        return .text(oid == SQLType.bpchar.oid ? "bpchar" : "bpchar[]")
      }
      if oid >= SQLType.firstUserOID || SQLType(oid: oid).isOfExtension {
        let name = context.conversion.nameObject(.regtype, oid).map(context.conversion.quoting) ?? "???"
        guard modifier >= 0, SQLType(oid: oid).isOfExtension else { return .text(name) }
        return .text(name.hasSuffix("[]") ? name.dropLast(2) + "(\(modifier))[]" : name + "(\(modifier))")
      }
      return .text(context.conversion.quoting(SQLType(oid: oid, modifier: modifier).displayName))
    },
    ScalarFunction("pg_num_nulls", -1, isStrict: false) { a, _ throws(SQLError) in
      .int((0..<a.count).filter { a.isNull($0) }.count)
    },
    ScalarFunction("pg_num_nonnulls", -1, isStrict: false) { a, _ throws(SQLError) in
      .int((0..<a.count).filter { !a.isNull($0) }.count)
    },
    ScalarFunction("pg_column_size", 2) { a, _ throws(SQLError) in
      let type = a.type(0)
      if type.lengthBytes > 0 { return .integer(Int64(type.lengthBytes)) }
      switch a[1] {
      case .text(let text): return .int(text.utf8.count + 4)
      case .blob(let bytes): return .int(bytes.count + 4)
      default: return .integer(8)
      }
    },
  ]
}

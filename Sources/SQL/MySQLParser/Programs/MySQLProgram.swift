import MySQLValues
import SQLTree

/// The definition of a stored function, procedure, trigger or event.
///
/// The catalog keeps it as a function in the language `mysql`, whose body is `stored`.
package struct MySQLProgram: Sendable, Hashable {
  package enum Kind: String, Sendable, CaseIterable { case function, procedure, trigger, event }

  package struct Parameter: Sendable, Hashable {
    package var name: String
    /// `in`, `out` or `inout`.
    package var mode: String
    package var type: MySQLType
    /// For TYPE OF: a query of the column. `type` is only a placeholder then.
    package var anchor: SelectStatement?
  }

  package struct Trigger: Sendable, Hashable {
    package var isBefore: Bool
    /// `insert`, `update` or `delete`.
    package var event: String
    package var table: RelationName
    /// FOLLOWS or PRECEDES.
    package var neighbour: String?
    package var precedes = false
  }

  /// In the catalog, its expressions are literals, and its times are in the event's time zone.
  package struct Schedule: Sendable, Hashable {
    /// AT or STARTS.
    package var start: Expression?
    package var end: Expression?
    /// nil: it runs once.
    package var every: Expression?
    package var unit = ""
  }

  package var kind: Kind
  package var name: RelationName
  /// nil: the session's user.
  package var definer: String?
  package var parameters: [Parameter] = []
  /// As they were written.
  package var parameterText = ""
  package var result: MySQLType?
  var writtenResult: VariableType?
  package var isAggregate = false
  package var trigger: Trigger?
  package var mode: MySQLMode = []
  /// `sql_mode`.
  package var modeText = ""
  /// `collation_connection`. Before `FeatureLevel.mysqlPrograms`, it is nil.
  package var collation: MySQLCollation?
  /// That of its database at its creation, for variables that name none. Before `FeatureLevel.mysqlPrograms`, it is nil.
  package internal(set) var databaseCollation: MySQLCollation?

  // What ALTER does not name is nil there.
  package var body: String?
  package var comment: String?
  package var isDeterministic: Bool?
  package var isInvoker: Bool?
  /// `CONTAINS SQL`, `NO SQL`, `READS SQL DATA` or `MODIFIES SQL DATA`.
  package var access: String?
  package var schedule: Schedule?
  package var isPreserved: Bool?
  package var isEnabled: Bool?
  /// RENAME TO.
  package var newName: RelationName?

  /// The name of the catalog's function. Those of routines and events are the same in any letter case.
  package static func functionName(_ kind: Kind, _ name: String) -> String {
    let prefix = kind == .function || kind == .procedure ? "" : kind.rawValue + " "
    let whole = prefix + (kind == .trigger ? name : name.lowercased())
    guard whole.utf8.count > 63 else { return whole }
    return CharacterLength.name(prefix + ByteaText.hexadecimal(Digest.md5(Array(whole.utf8))))
  }

  /// Whether a function has OUT or INOUT parameters.
  package var assignsArguments: Bool { kind == .function && parameters.contains { $0.mode != "in" } }

  package var functionName: String { Self.functionName(kind, name.name) }

  /// Gives a new program its `databaseCollation`.
  package mutating func inherit(_ collation: MySQLCollation) throws(SQLError) {
    (databaseCollation, result) = (collation, writtenResult?.resolved(in: collation))
    parameters = try MySQLParser.parseHead(stored: stored).parameters
  }

  /// With what ALTER has named.
  package func altered(by other: MySQLProgram) -> MySQLProgram {
    var new = self
    (new.comment, new.isInvoker, new.access) = (
      other.comment ?? comment, other.isInvoker ?? isInvoker, other.access ?? access
    )
    (new.schedule, new.isPreserved) = (other.schedule ?? schedule, other.isPreserved ?? isPreserved)
    (new.isEnabled, new.name) = (other.isEnabled ?? isEnabled, other.newName ?? name)
    if other.body != nil {
      (new.body, new.mode, new.modeText, new.collation) = (other.body, other.mode, other.modeText, other.collation)
    }
    return new
  }

  /// From the word FUNCTION or AGGREGATE on, as SHOW CREATE prints it.
  package var text: String {
    let quote: Unicode.Scalar = mode.contains(.ansiQuotes) ? "\"" : "`"
    let head =
      (isAggregate ? "AGGREGATE " : "") + "\(kind.rawValue.uppercased()) \(MySQLQuoting.name(name.name, quote: quote))"
    let remark = comment.flatMap {
      $0.isEmpty
        ? nil : "COMMENT " + (mode.contains(.noBackslashEscapes) ? $0.quoted(with: "'") : MySQLQuoting.text($0))
    }
    if let trigger {
      let table = MySQLQuoting.name(trigger.table.name, quote: quote)
      return
        "\(head) \(trigger.isBefore ? "BEFORE" : "AFTER") \(trigger.event.uppercased()) ON \(table) FOR EACH ROW \(body ?? "")"
    }
    if let schedule {
      let state = [
        "ON COMPLETION " + (isPreserved == true ? "PRESERVE" : "NOT PRESERVE"),
        isEnabled == false ? "DISABLE" : "ENABLE", remark,
      ]
      return "\(head) ON SCHEDULE \(schedule.text) \(state.compactMap { $0 }.joined(separator: " ")) DO \(body ?? "")"
    }
    let traits = [
      access == "CONTAINS SQL" ? nil : access, isDeterministic == true ? "DETERMINISTIC" : nil,
      isInvoker == true ? "SQL SECURITY INVOKER" : nil, remark,
    ]
    return "\(head)(\(parameterText))\(resultText.map { " RETURNS " + $0 } ?? "")\n"
      + traits.compactMap { $0.map { "    \($0)\n" } }.joined() + (body ?? "")
  }

  /// What follows RETURNS.
  package var resultText: String? {
    result.map { $0.text + ($0.collation.map { " CHARSET \($0.characterSet) COLLATE \($0.name)" } ?? "") }
  }

  /// `text`, behind comments with the modes and the collations in which it is read and run.
  package var stored: String {
    "/*mysql \(mode.subtracting([.foundRows, .latin1Client]).rawValue) \(modeText)*/ "
      + (databaseCollation.map { "/*database \($0.name)*/ " } ?? "")
      + (collation.map { "/*collation \($0.name)*/ " } ?? "") + text
  }
}

extension MySQLProgram.Schedule {
  /// The units that EVERY may have.
  static let units: [String: (months: Int64, seconds: Int64)] = [
    "year": (12, 0), "quarter": (3, 0), "month": (1, 0), "week": (0, 604_800), "day": (0, 86_400), "hour": (0, 3600),
    "minute": (0, 60), "second": (0, 1),
  ]

  package var startText: String? { if case .constant(.string(let text), _)? = start { text } else { nil } }
  package var endText: String? { if case .constant(.string(let text), _)? = end { text } else { nil } }
  package var count: Int64? { if case .constant(.integer(let count), _)? = every { count } else { nil } }

  var text: String {
    guard let count else { return "AT '\(startText ?? "")'" }
    return "EVERY \(count) \(unit.uppercased()) STARTS '\(startText ?? "")'" + (endText.map { " ENDS '\($0)'" } ?? "")
  }

  /// The first time behind a moment at which the event is due; nil if there is none. Both are microseconds since 2000.
  package func next(after moment: Int64, in zone: TimeZoneRule) -> Int64? {
    guard let first = startText.flatMap({ MySQLMoment($0) }) else { return nil }
    let begin = zone.instant(wallClock: first.timestamp)
    guard let count, count > 0, let (months, seconds) = Self.units[unit] else { return begin > moment ? begin : nil }
    func time(_ number: Int64) -> Int64? {
      let length = number * count * seconds * MySQLMoment.second
      // Days and more follow the clock on the wall.
      guard months > 0 else {
        return seconds < 86_400 ? begin + length : zone.instant(wallClock: first.timestamp + length)
      }
      let month = Int(Int64(first.year * 12 + first.month - 1) + number * count * months)
      let days = (1...first.day).reversed().lazy
      return days.compactMap { MySQLMoment(year: month / 12, month: month % 12 + 1, day: $0, time: first.time) }.first
        .map {
          zone.instant(wallClock: $0.timestamp)
        }
    }
    var number = max(0, (moment - begin) / MySQLMoment.second / (count * (seconds + months * 31 * 86_400)) - 1)
    while let due = time(number), due <= moment { number += 1 }
    let last = endText.flatMap { MySQLMoment($0) }.map { zone.instant(wallClock: $0.timestamp) }
    return time(number).flatMap { $0 <= last ?? .max ? $0 : nil }
  }
}

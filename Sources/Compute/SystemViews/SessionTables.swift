import EventLoop
import Execution
import PreparedStatements
import SQLTypes
import SQLite

/// Views of `pg_catalog` that depend on the session or on the time. Values are in the order of their columns.
@LoopActor
struct SessionTables {
  let session: ComputeSession

  /// nil for other relations.
  func rows(of name: String) -> [[StoredValue]]? {
    switch name {
    case "pg_cursors": cursorRows()
    case "pg_prepared_statements": statementRows()
    case "pg_timezone_names": zoneRows()
    case "pg_timezone_abbrevs": abbreviationRows()
    default: nil
    }
  }

  private func cursorRows() -> [[StoredValue]] {
    session.cursors.byName.sorted { $0.key < $1.key }.map { name, cursor in
      let declaration = cursor.declaration
      return [
        .text(name.text), .text(cursor.text), .integer(declaration.isHeld ? 1 : 0),
        .integer(declaration.isBinary ? 1 : 0),
        .integer(declaration.isScroll == false ? 0 : 1), .integer(cursor.createdMicroseconds),
      ]
    }
  }

  private func statementRows() -> [[StoredValue]] {
    let byMessage = (session.state.client?.preparedStatementNames ?? []).compactMap { name in
      (session.state.client?.preparedStatement(named: name) as? PreparedCommand).map { (name, $0, false) }
    }
    return (session.plans.prepared.map { ($0.key.text, $0.value, true) } + byMessage).sorted { $0.0 < $1.0 }.map {
      name, command, isFromSQL in
      [
        .text(name), .text(command.text), .integer(command.preparedMicroseconds),
        .text(ArrayText.text(command.parameterTypes.map { String($0.oid) })),
        .boolean(isFromSQL), .integer(0), .integer(0),
      ]
    }
  }

  private func offset(_ seconds: Int, _ isDaylightSaving: Bool) -> [StoredValue] {
    [.blob(IntervalValue(microseconds: Int64(seconds) * 1_000_000).stored), .boolean(isDaylightSaving)]
  }

  private func zoneRows() -> [[StoredValue]] {
    TimeZoneDatabase.names.compactMap { name in
      TimeZoneDatabase.zone(named: name).map { $0.localTime(at: session.services.now) }.map {
        [.text(name), .text($0.abbreviation)] + offset($0.offsetSeconds, $0.isDaylightSaving)
      }
    }
  }

  private func abbreviationRows() -> [[StoredValue]] {
    ZoneAbbreviation.names(in: session.state.formats.modes).compactMap { name in
      switch ZoneAbbreviation.named(name, in: session.state.formats.modes) {
      case .fixed(let seconds, let isDaylightSaving)?: [.text(name.uppercased())] + offset(seconds, isDaylightSaving)
      case .varying(let zone)?:
        TimeZoneDatabase.zone(named: zone).map {
          [.text(name.uppercased())]
            + offset($0.offsetSeconds(abbreviation: name, wallClock: session.services.now), false)
        }
      case nil: nil
      }
    }
  }
}

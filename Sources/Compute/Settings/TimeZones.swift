import SQLTypes
import SQLite

/// The time zones that sessions can use.
package enum TimeZones {
  /// Finds a zone by name, with the spelling of the database; nil if there is none.
  static func rule(named name: String) -> TimeZoneRule? { found(name) ?? ConversionContext.standard.zone(named: name) }

  /// Finds a zone by its full name, for `ConversionContext.findTimeZone`.
  package static func found(_ name: String) -> TimeZoneRule? { TimeZoneDatabase.zone(named: name) }
}

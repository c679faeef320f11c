import SQLTypes

/// PostgreSQL's epoch, 2000-01-01, in microseconds since 1970-01-01.
package var postgresEpochMicroseconds: Int64 { CivilCalendar.unixEpochMicroseconds }

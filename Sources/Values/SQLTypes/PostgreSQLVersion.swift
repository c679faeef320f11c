/// The version that a session reports. It chooses the system catalogs; the SQL is the same in all versions.
package enum PostgreSQLVersion: Int, CaseIterable, Comparable, Sendable {
  case v15 = 15, v16, v17, v18

  package static let settingName = "kunlog.postgresql_version"

  package init(setting: String?) { self = setting.flatMap { Int($0) }.flatMap(Self.init(rawValue:)) ?? .v15 }

  private var minor: Int { [8, 10, 6, 6][rawValue - 15] }

  /// As `server_version` has it. Drivers parse it.
  package var text: String { "\(rawValue).\(minor)" }

  /// As `server_version_num` has it.
  package var number: Int { rawValue * 10_000 + minor }

  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

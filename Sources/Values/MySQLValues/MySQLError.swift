/// An error or warning with MySQL's number. Messages that applications read have MySQL's form; the others stay as they are.
package struct MySQLError: Sendable, Equatable {
  package let number: Int
  package let message: String

  package let sqlState: String

  /// - Parameter database: the session's; nil if it has none.
  package init(_ error: SQLError, database: String? = nil) {
    let whole = [error.message, error.detail, error.hint].compactMap { $0?.trimmingSuffixPoint }.joined(separator: ". ")
    let (number, message) = error.mysqlNumber.map { ($0, nil) } ?? Self.worded(error, database)
    (self.number, self.message) = (
      error.signalNumber ?? number, error.signalNumber == nil ? message ?? whole : error.message
    )
    sqlState = error.signalNumber == nil ? Self.states[number] ?? "HY000" : error.sqlState.rawValue
  }

  private static func worded(_ error: SQLError, _ database: String?) -> (Int, String?) {
    let name = error.subject
    switch error.sqlState {
    case .undefinedTable where error.cause == .notInFromClause:
      return (1054, name.map { "Unknown column of table '\($0)', which is not in FROM under this name" })
    case .undefinedTable where error.cause == .missingView: return (4092, name.map { "Unknown VIEW: '\($0)'" })
    case .undefinedTable:
      guard let name else { return (1146, nil) }
      guard let path = name.contains(".") ? name : database.map({ "\($0).\(name)" }) else {
        return (1046, "No database selected")
      }
      return (1146, "Table '\(path)' doesn't exist")
    case .invalidSchemaName where error.cause == .noSchemaSelected: return (1046, "No database selected")
    case .invalidSchemaName: return (1049, name.map { "Unknown database '\($0)'" })
    case .duplicateSchema: return (1007, name.map { "Can't create database '\($0)'; database exists" })
    case .duplicateTable: return (1050, name.map { "Table '\($0)' already exists" })
    case .undefinedColumn: return (1054, name.map { "Unknown column '\($0)' in 'field list'" })
    case .duplicateColumn: return (1060, name.map { "Duplicate column name '\($0)'" })
    case .notNullViolation: return (1048, (error.column ?? name).map { "Column '\($0)' cannot be null" })
    case .uniqueViolation:
      // The values are as secret as the detail. Applications read the key's name even without them.
      let values = error.detail == nil ? nil : name
      guard values != nil || error.constraint != nil else { return (1062, nil) }
      return (1062, "Duplicate entry '\(values ?? "")' for key '\(error.constraint ?? "")'")
    case .foreignKeyViolation:
      let isParent = error.cause == .stillReferenced
      let place =
        "(`\(error.schema ?? "")`.`\(error.table ?? "")`, CONSTRAINT `\(error.constraint ?? "")`). \(error.detail ?? "")"
      return (
        isParent ? 1451 : 1452,
        "Cannot \(isParent ? "delete or update a parent" : "add or update a child") row: a foreign key constraint fails \(place)"
      )
    case .featureNotSupported where error.cause == .keyLacksPartitionColumns:
      return (1503, "Each primary or unique key must include all columns by which the table is partitioned")
    case .serializationFailure, .deadlockDetected:
      return (1213, "Deadlock found when trying to get lock; try restarting transaction (\(error.message))")
    case .lockNotAvailable: return (1205, "Lock wait timeout exceeded; try restarting transaction")
    default: return (error.cause.flatMap { numbersOfCauses[$0] } ?? numbers[error.sqlState] ?? 1105, nil)
    }
  }

  /// Whether the cause only selects an error number. Other causes tell the session how to go on.
  package static func hasNumber(for cause: SQLError.Cause) -> Bool {
    numbersOfCauses[cause] != nil
      || [.notInFromClause, .missingView, .noSchemaSelected, .stillReferenced, .keyLacksPartitionColumns].contains(
        cause)
  }

  private static let numbersOfCauses: [SQLError.Cause: Int] = [
    .ungroupedColumn: 1055, .setOperationColumnCount: 1222, .subqueryColumnCount: 1241, .columnRange: 1264,
    .routinePrivilege: 1370, .roleName: 1396, .noPartition: 1526, .otherPartition: 1748, .statementTimeout: 1969,
  ]

  private static let numbers: [SQLState: Int] = [
    .tooManyConnections: 1040, .invalidAuthorizationSpecification: 1045, .ambiguousColumn: 1052, .adminShutdown: 1053,
    .cannotConnectNow: 1053,
    .invalidColumnReference: 1054, .syntaxError: 1064, .duplicateAlias: 1066, .undefinedObject: 1091, .diskFull: 1114,
    .invalidRegularExpression: 1139,
    .insufficientPrivilege: 1142, .transactionResolutionUnknown: 1180, .statementCompletionUnknown: 1180,
    .invalidParameterValue: 1210,
    .invalidForeignKey: 1005, .featureNotSupported: 1235, .cardinalityViolation: 1242,
    .dataException: 1265, .invalidDatetimeFormat: 1292, .undefinedFunction: 1305, .invalidSavepointSpecification: 1305,
    .noActiveSQLTransaction: 1305, .wrongObjectType: 1347,
    .divisionByZero: 1365, .invalidTextRepresentation: 1366, .stringDataRightTruncation: 1406,
    .statementTooComplex: 1436, .dependentObjectsStillExist: 1451,
    .activeSQLTransaction: 1568, .readOnlySQLTransaction: 1792, .duplicateObject: 1826, .generatedAlways: 1906,
    .checkViolation: 4025, .invalidJSONText: 4025, .generatedValueTaken: 1467, .numericValueOutOfRange: 1690,
    .queryCanceled: 1317, .groupingError: 1111, .invalidArgumentForNtile: 4024, .invalidArgumentForNthValue: 1210,
    .programLimitExceeded: 1041, .withCheckOptionViolation: 1369, .windowingError: 4015,
    .invalidRowCountInLimitClause: 1210, .invalidRecursion: 1235,
    .invalidRowCountInResultOffsetClause: 1210,
  ]

  private static let states: [Int: String] = """
    01000 1265 1642 4029
    02000 1329 1643
    0A000 1312 1314 1336 1415
    0K000 1645
    20000 1339
    24000 1325 1326
    2F003 1303
    2F005 1321
    35000 1758
    08004 1040
    08S01 1043 1047 1053 1153 1157
    21000 1222 1241 1242
    21S01 1136
    22001 1406
    22003 1264 1690 1916
    22007 1292 1366 1367 1921
    22008 1441
    22012 1365
    23000 1048 1052 1062 1451 1452 4025
    25001 1568
    25006 1792
    28000 1045
    3D000 1046
    40001 1213
    42000 1044 1049 1055 1059 1061 1063 1064 1065 1066 1067 1068 1072 1074 1075 1091 1104 1110 1113 1115 1139 1142 1172 1176 1231 1235 1253 1304 1305 1308 1309 1310 1313 1318 1319 1320 1324 1327 1330 1331 1332 1333 1337 1338 1370 1407 1413 1414 1426 1427 1439 1461 1582 1701
    42S01 1050
    42S02 1051 1109 1146 4092
    42S21 1060
    42S22 1054 1247
    44000 1369
    70100 1317 1969
    """.split(separator: "\n").reduce(into: [:]) { states, line in
      for number in line.split(separator: " ").dropFirst() { states[Int(number)!] = String(line.prefix(5)) }
    }
}

extension String {
  fileprivate var trimmingSuffixPoint: Substring { hasSuffix(".") ? dropLast() : self[...] }
}

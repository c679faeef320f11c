import Metadata
import MySQLTables
import SQLTypes
import Testing

struct TableTests {
  /// What CREATE TABLE has in its parentheses.
  private func body(_ sample: Sample) throws -> String {
    let statement = try sample.mapped().createStatement(name: "t", comment: "")
    return String(statement.split(separator: ") ENGINE")[0].dropFirst("CREATE TABLE t (".count))
  }

  private func refusal(_ sample: Sample) -> String? {
    let error = #expect(throws: SQLError.self) { try sample.mapped() }
    #expect(error?.sqlState == .featureNotSupported)
    return error?.message
  }

  @Test func aTableHasNativeTypesAndPlainKeys() throws {
    let sample = Sample(
      [
        ("id", .int8), ("mail", .varchar(80, .general)), ("price", .numeric(9, 2)), ("at", .timestamptz),
        ("doc", .jsonb),
      ], key: [1]
    ).indexed("mail", [2]) { $0.isUnique = true }
    #expect(
      try sample.mapped().createStatement(name: "`shop`.`t`", comment: "it's 😀") == """
        CREATE TABLE `shop`.`t` (`id` BIGINT NOT NULL, `mail` VARCHAR(80) COLLATE utf8mb4_general_ci, `price` DECIMAL(9,2), \
        `at` DATETIME(6), `doc` LONGTEXT, PRIMARY KEY (`id`), KEY `mail` (`mail`)) ENGINE=InnoDB ROW_FORMAT=DYNAMIC \
        COLLATE=utf8mb4_0900_bin COMMENT='it''s ?'
        """)
  }

  @Test func hiddenColumnsAreInvisibleAndDroppedOnesKeepTheirPlace() throws {
    var sample = Sample([("a", .bool), ("c", .uuid)]).indexed("i", [2])
    sample.table.droppedAttributes = [2]
    sample.table.setValueNumbers([1])
    #expect(
      try sample.mapped().columns.map { $0?.name } == ["`_kunlog_row_id`", "`a`", nil, "`c`", "`_kunlog_value_1`"])
    #expect(try sample.mapped().indexes.map(\.columns) == [[3]])
    #expect(
      try body(sample) == """
        `_kunlog_row_id` BIGINT NOT NULL INVISIBLE, `a` BOOLEAN, `c` BINARY(16), `_kunlog_value_1` LONGBLOB INVISIBLE, \
        PRIMARY KEY (`_kunlog_row_id`), KEY `i` (`c`)
        """)
  }

  @Test func theColumnsOfAPrimaryKeyShareItsBytes() throws {
    let sample = Sample([("a", .text), ("b", .int8), ("c", .varchar(10)), ("d", .bytea)], key: [2, 1, 3, 4])
    #expect(
      try body(sample) == """
        `a` VARCHAR(378) NOT NULL, `b` BIGINT NOT NULL, `c` VARCHAR(10) NOT NULL, `d` VARBINARY(1512) NOT NULL, \
        PRIMARY KEY (`b`, `a`, `c`, `d`)
        """)
    #expect(try sample.mapped().columns[0]?.accepts(.text(String(repeating: "😀", count: 378))) == true)
    #expect(try sample.mapped().columns[0]?.accepts(.text(String(repeating: "a", count: 379))) == false)
  }

  @Test func anIndexHasAPrefixOfALongTextAndIsNotOrdered() throws {
    let sample = Sample([("id", .int4), ("a", .text)], key: [1]).indexed("i", [2, 1, 2]).indexed("j", [1])
    #expect(try body(sample).hasSuffix("KEY `i` (`a`(255), `id`), KEY `j` (`id`)"))
    #expect(try sample.mapped().indexes.map(\.isOrdered) == [false, true])
  }

  @Test func theWidestColumnsBecomeLongUntilTheRowFits() throws {
    #expect(
      try body(
        Sample([("id", .int4), ("a", .varchar(9000)), ("b", .varchar(10_000)), ("c", .varchar(100_000))], key: [1]))
        == "`id` INT NOT NULL, `a` VARCHAR(9000), `b` LONGTEXT, `c` LONGTEXT, PRIMARY KEY (`id`)")
    #expect(
      refusal(Sample((1...200).map { ("c\($0)", .text) }))
        == "a MySQL shard cannot have table \"t\": a row can need 8234 bytes in its page, and InnoDB has room for 8000")
  }

  @Test func aRowThatInnoDBCouldNotUpdateIsRefused() throws {
    let table = try Sample([("id", .int4), ("a", .text), ("b", .text)], key: [1]).indexed("a", [2]).indexed("b", [3])
      .mapped()
    func row(_ lengths: Int...) -> [StoredValue] {
      [.integer(1)] + lengths.map { .text(String(repeating: "x", count: $0)) }
    }
    try table.check(row: row(6000, 20_000))
    try table.check(row: row(20_000, 20_000))
    let error = #expect(throws: SQLError.self) { try table.check(row: row(7500, 20_000)) }
    #expect(
      error?.message
        == "a MySQL shard cannot store this row: InnoDB's undo log has no room for its indexed values, of which column \"b\" has 20000 bytes"
    )
  }

  @Test func indexesThatMySQLCannotUseAreRefusedByName() throws {
    let unicode = try TextCollation(named: "utf8mb4_unicode_ci").revised
    let sample = Sample([("n", .numeric), ("a", .text), ("u", .text.with(collation: unicode)), ("p", .interval)])
    let lower = IndexExpression(expression: "lower(a)", storageExpression: "lower(a)", type: .text)
    let examples = [
      (sample.indexed("i", [1]), "MySQL cannot compare column \"n\" of type numeric as Kunlog does"),
      (sample.indexed("i", [4]), "MySQL cannot compare column \"p\" of type interval as Kunlog does"),
      (sample.indexed("i", [2]) { $0.options.method = "gin" }, "InnoDB has no gin indexes"),
      (sample.indexed("i", [0]) { $0.parts[0].expression = lower }, "MySQL cannot compute lower(a)"),
      (
        sample.indexed("i", [3]),
        "it has room for only a prefix of column \"u\", and would then miss rows in utf8mb4_unicode_ci"
      ),
    ]
    for (sample, reason) in examples {
      #expect(refusal(sample) == "a MySQL shard cannot have index \"i\" of table \"t\": \(reason)")
    }
  }

  @Test func onlyAnIndexedColumnInMySQLsDefaultCollationRefusesNewerCharacters() throws {
    let sample = Sample([("a", .varchar(9, try TextCollation(named: "utf8mb4_0900_ai_ci")))])
    let (plain, indexed) = (try sample.mapped(), try sample.indexed("i", [1]).mapped())
    #expect([plain, indexed].map { $0.columns[1]?.accepts(.text("🥳")) } == [true, false])
    #expect([plain, indexed].map { $0.columns[1]?.isOrdered } == [false, true])
    #expect(indexed.columns[1]?.accepts(.text("Maß 漢字 😀")) == true)
    #expect(!indexed.hasSameRows(as: plain))
  }

  @Test func onlyChangedIndexesAreDroppedAndAdded() throws {
    let sample = Sample([("a", .int4), ("b", .text)]).indexed("kept", [1])
    let (former, later) = (try sample.indexed("old", [2]).mapped(), try sample.indexed("new", [1, 2]).mapped())
    #expect(later.hasSameRows(as: former))
    #expect(later.indexChanges(from: former) == ["DROP KEY `old`", "ADD KEY `new` (`a`, `b`(255))"])
    #expect(try !Sample([("a", .int8), ("b", .text)]).mapped().hasSameRows(as: former))
  }

  @Test func namesThatMySQLRefusesOrConfusesGetASuffix() throws {
    let sample = Sample(["a", "A", "a_2", "db_row_id", "x`y"].map { ($0, .int4) }, key: [1]).indexed("primary", [2])
    #expect(try sample.mapped().columns.map { $0?.name } == ["`a`", "`A_2`", "`a_2_3`", "`db_row_id_4`", "`x``y`"])
    #expect(try sample.mapped().indexes.map(\.name) == ["`primary_101`"])
    #expect(MySQLTable.identifier("Größe", suffix: nil) == "Größe")
    #expect(MySQLTable.identifier("a😀 ", suffix: "7") == "a__7")
    #expect(MySQLTable.identifier("", suffix: nil) == "_d41d8cd9")
    #expect(
      MySQLTable.identifier(String(repeating: "x", count: 70), suffix: "12") == String(repeating: "x", count: 61)
        + "_12")
  }
}

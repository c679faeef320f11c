import SQLParser
import SQLTypes
import Testing

// Each line has the function that refuses, a text, and a part of the message. tools/lint checks that no refusal lacks one.

private let statements = """
  parse | SELECT FROM FROM | syntax error at or near "FROM"
  checkSize | SELECT '\(String(repeating: "x", count: SQLParser.maximumTextBytes))' | statement is longer than
  checkSize | SELECT '\0' | invalid byte sequence for encoding "UTF8": 0x00
  checkSize | SELECT 1\(String(repeating: ",1", count: 2_100_000)) | stack depth limit exceeded
  parse | SELECT 1\(String(repeating: "+1", count: 100_000)) | stack depth limit exceeded
  build | SELECT 1\(String(repeating: "+1", count: 3000)) | stack depth limit exceeded
  nested | SELECT 1\(String(repeating: "+1", count: 510)) | stack depth limit exceeded
  applyDumpComment | CREATE TABLE t (b int, c int /* mysql_table {"","{a,b}"} */) | the columns do not match those of the mysql_table comment
  statisticsDefinition | CREATE STATISTICS s ON a, b FROM t, u | CREATE STATISTICS on anything but a single table
  parse | CREATE TABLE t (a int) PARTITION BY chance (a) | unrecognized partitioning strategy "chance"
  partitionClause | CREATE TABLE t (a int) PARTITION BY RANGE (a int4_ops) | an operator class
  partitionClause | CREATE TABLE t (a text) PARTITION BY RANGE (a COLLATE "C") | COLLATE of a partition key
  aggregate | CREATE AGGREGATE a (int ORDER BY int) (sfunc = f, stype = int) | an ordered-set aggregate of users
  rule | CREATE RULE "_RETURN" AS ON SELECT TO t DO INSTEAD SELECT 1 | a rule ON SELECT
  castDefinition | CREATE CAST (a AS b) WITHOUT FUNCTION | a cast WITHOUT FUNCTION
  rareExpression | DELETE FROM t WHERE CURRENT OF c | WHERE CURRENT OF
  rareExpression | SELECT xmlelement(name item) | XML is not supported
  typeName | SELECT 1::SETOF int | SETOF
  columnConstraints | CREATE TABLE t (a int REFERENCES u INITIALLY DEFERRED NOT DEFERRABLE) | constraint declared INITIALLY DEFERRED must be DEFERRABLE
  grant | GRANT USAGE ON LANGUAGE sql TO r | a privilege on a language
  sample | SELECT * FROM t TABLESAMPLE system (1) REPEATABLE (2) | this form of TABLESAMPLE
  fromItem | SELECT * FROM xmltable('/a' PASSING 'b' COLUMNS c int) | XMLTABLE
  functionItem | SELECT * FROM current_date | an SQL value function in FROM
  functionItem | SELECT * FROM ROWS FROM (f() AS (a int), g()) | a column definition list in ROWS FROM
  join | SELECT * FROM t JOIN u USING (a) AS j | an alias of JOIN USING
  routineStatement | DO LANGUAGE plpgsql | no inline code specified
  routineStatement | DO LANGUAGE sql 'SELECT 1' | DO in another language than plpgsql
  routineStatement | ALTER ROLE r IN DATABASE d SET work_mem = 1 | a role's setting IN DATABASE
  trigger | CREATE TRIGGER g AFTER INSERT ON t REFERENCING NEW ROW AS n EXECUTE FUNCTION f() | a name for a row in REFERENCING
  roleName | DROP ROLE SESSION_USER | SESSION_USER as the name of a role
  set | SET LOCAL TRANSACTION SNAPSHOT 'x' | SET LOCAL TRANSACTION SNAPSHOT
  checkTablespace | CREATE TABLE t (a int) TABLESPACE far | tablespace "far" does not exist
  createTableAs | CREATE TABLE t USING heap AS SELECT 1 | USING in CREATE TABLE
  arrayOfQuery | SELECT JSON_ARRAY(SELECT 1, 2) | subquery must return only one column
  returning | DELETE FROM t RETURNING WITH (OLD AS a, OLD AS b) * | OLD cannot be specified multiple times
  isFormatted | SELECT JSON_ARRAY(b FORMAT JSON ENCODING UTF16) | a JSON encoding other than UTF8
  rareAction | ALTER TABLE t ALTER CONSTRAINT c NOT ENFORCED | ALTER CONSTRAINT … ENFORCED
  grant | GRANT a TO b WITH SET FALSE | this use of a membership's SET option
  createRange | CREATE TYPE r AS RANGE (subtype = int, canonical = f) | a range type with CANONICAL
  createRange | CREATE TYPE r AS RANGE (subtype_diff = f) | type attribute "subtype" is required
  constraintKind | CREATE TABLE t (a int, CHECK (a > 0) NOT ENFORCED) | NOT ENFORCED
  columnConstraints | CREATE TABLE t (a int CHECK (a > 0) NOT ENFORCED) | NOT ENFORCED
  """

private let programs = """
  end | <<a>> BEGIN END b | end label "b" differs from block's label "a"
  block | DECLARE a int; a int; BEGIN END | duplicate declaration at or near "a"
  declaration | DECLARE a int NOT NULL; BEGIN END | variable "a" must have a default value, since it's declared NOT NULL
  typed | DECLARE a int) + (1; BEGIN END | syntax error
  steps | \(String(repeating: "BEGIN ", count: 102)) | blocks, loops and conditions may be nested 100 deep
  ifStatement | BEGIN IF true THEN END; END | syntax error at or near "END"
  caseStatement | BEGIN CASE WHEN true THEN END; END | syntax error at or near "END"
  loop | DECLARE a int; BEGIN FOREACH a SLICE x IN ARRAY '{}' LOOP END LOOP; END | syntax error
  loop | BEGIN LOOP END; END | syntax error at or near "END"
  leave | BEGIN LOOP EXIT far; END LOOP; END | there is no label "far" attached to any block or loop enclosing this statement
  leave | <<a>> BEGIN CONTINUE a; END | block label "a" cannot be used in CONTINUE
  step | BEGIN <<a>> NULL; END | syntax error at or near "NULL"
  returnStatement | BEGIN RETURN NEXT; END | cannot use RETURN NEXT in a non-SETOF function
  returnStatement | BEGIN RETURN 1; END | RETURN cannot have a parameter in a function that returns a set, void or OUT parameters
  raise | BEGIN RAISE '%'; END | too few parameters specified for RAISE
  raise | BEGIN RAISE 'a' USING colour = 'b'; END | syntax error at or near "colour"
  diagnostics | DECLARE a int; BEGIN GET DIAGNOSTICS a = colour; END | syntax error at or near "colour"
  boundCursor | DECLARE c CURSOR (a int) FOR SELECT a; BEGIN OPEN c (1, 2); END | cursor "c" needs one value for each of its 1 arguments
  procedure | #variable_conflict guess BEGIN END | syntax error
  procedure | BEGIN END; more | syntax error at or near "more"
  expect | DECLARE a int; BEGIN GET a = row_count; END | syntax error at or near "a"
  name | <<1>> BEGIN END | syntax error at or near "1"
  string | BEGIN RAISE SQLSTATE 1; END | syntax error
  run | BEGIN IF true | syntax error at end of input
  variable | BEGIN GET DIAGNOSTICS a = row_count; END | "a" is not a known variable
  variable | DECLARE a CONSTANT int := 1; BEGIN a := 2; END | variable "a" is declared CONSTANT
  """

private func expectRefusals(_ cases: String, _ parse: (String) throws -> Void) {
  for line in cases.utf8.split(separator: UInt8(ascii: "\n")) {
    let parts = line.split(separator: UInt8(ascii: "|")).map { String(Substring($0)) }
    let error = #expect(throws: SQLError.self, "\(parts[1].prefix(100))") { try parse(parts[1]) }
    #expect(error?.message.contains(parts[2].dropFirst()) == true, "\(parts[1].prefix(100))")
  }
}

@Test("Every refusal of a statement reaches the caller, also from a query within another statement")
func refusedStatements() {
  expectRefusals(statements) { _ = try SQLParser.parse($0) }
  let queries = statements.utf8.split(separator: UInt8(ascii: "\n")).filter { $0.count < 200 }.map(Substring.init)
    .filter { $0.contains("| SELECT") }.joined(separator: "\n")
  for head in [
    "DECLARE c CURSOR FOR", "EXPLAIN", "PREPARE p AS", "CREATE VIEW v AS", "CREATE TABLE t AS", "INSERT INTO t",
  ] {
    expectRefusals(queries) { _ = try SQLParser.parse(head + $0) }
  }
}

@Test("Fingerprinting refuses what the grammar refuses")
func refusedFingerprints() {
  expectRefusals(
    """
    fingerprint | SELECT FROM FROM | syntax error
    """
  ) { _ = try SQLParser.fingerprint($0) }
}

@Test("Every refusal of PL/pgSQL reaches the caller")
func refusedPrograms() {
  expectRefusals(programs) { _ = try ProgramParser.parse($0, isProcedural: true, .init(name: "f")) }
}

private let strings = #"""
  checkStrings | SELECT '\n' | a backslash in a plain string is not supported while standard_conforming_strings is off
  checkStrings | SELECT E'\'' | unsafe use of \' in a string literal
  """#

@Suite struct StringRefusalTests {
  @Test("Settings that are off forbid some backslashes", arguments: strings.split(separator: "\n").map(String.init))
  func backslashes(line: String) {
    let parts = line.split(separator: " | ").map(String.init)
    let error = #expect(throws: SQLError.self) { try SQLParser.checkStrings(in: parts[1]) { _ in "off" } }
    #expect(error?.message == parts[2])
  }
}

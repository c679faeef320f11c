import MySQLParser
import SQLTypes
import TestChance
import Testing

// Each line has the function that refuses, a text, and a part of the message. tools/lint checks that no refusal lacks one.
// A tilde stands for a byte that is not UTF-8.

private let statements = """
  word | SELECT x'g' | near 'x'g'
  quoted | SELECT 'a | the quote is not closed
  comment | SELECT /* a | the comment is not closed
  text | SELECT a~ | Invalid utf8mb4 character string outside of quotes. SET NAMES tells the server another character set
  string | SELECT _utf8mb4 x'ff' | Invalid utf8mb4 character string: 'FF'
  unary | CREATE VIEW v AS SELECT NOT 1 | NOT in a definition under HIGH_NOT_PRECEDENCE
  documentPath | SELECT * FROM JSON_TABLE('1', 'a' COLUMNS (n FOR ORDINALITY)) j | Syntax error in JSON path 'a'
  call | SELECT _f(1) | function _f does not exist
  element | CREATE TABLE t (a int, SPATIAL KEY (a)) | a spatial index
  index | CREATE TABLE t (a int, UNIQUE KEY ((a + 1))) | a unique or full-text key with an expression
  skipParentheses | CREATE TABLE t (a int, KEY ((a + 1 | near ''
  column | CREATE TABLE t (a int ON UPDATE 1) | Invalid ON UPDATE clause for 'a' column
  type | CREATE TABLE t (a colour) | Unknown data type: 'colour'
  checked | CREATE TABLE t (a char(300)) | The length or precision 300 is too big for char; the maximum is 255
  checked | CREATE TABLE t (a decimal(3, 4)) | The scale of a number is at most 38, and at most its precision
  definition | CREATE ROLE r | CREATE ROLE is not supported
  definition | CREATE colour | near 'colour
  definition | ALTER INDEX i | ALTER INDEX is not supported
  call | SELECT f(1) WITHIN GROUP (ORDER BY a) | OVER
  inOrder | SELECT f() OVER (ROWS 1 FOLLOWING) | Unacceptable combination of window frame bound specifications
  key | CREATE TABLE t (a int) PARTITION BY KEY (a, a) | Duplicate partition field name 'a'
  programDefinition | CREATE AGGREGATE FUNCTION f(OUT a int) RETURNS int | an OUT parameter of an aggregate
  body | CREATE AGGREGATE FUNCTION f() RETURNS int RETURN 1 | An aggregate function needs FETCH GROUP NEXT ROW
  alteration | ALTER TABLE t colour | near 'colour
  alteration | ALTER TABLE t TRUNCATE a | near 'a
  key | CREATE TABLE t (a int) PARTITION BY chance (a) | HASH, KEY, RANGE or LIST
  key | CREATE TABLE t (a int) PARTITION BY RANGE (a + 1) | partitioning by this expression
  count | CREATE TABLE t (a int) PARTITION BY HASH (a) PARTITIONS 0 | A table has 1 to 8192 partitions
  partitioning | CREATE TABLE t (a int) PARTITION BY RANGE (a) SUBPARTITION BY LIST (a) | Subpartitions need HASH or KEY with columns
  comparison | SELECT a IS b | NULL, TRUE or FALSE
  predicate | SELECT a NOT b | SQL syntax
  operand | SELECT 1 + FROM | an expression
  temporalLiteral | SELECT DATE '2024-13-01' | Incorrect DATE value: '2024-13-01'
  specialCall | SELECT get_format(colour, 'iso') | near 'colour
  withVariables | SELECT extractvalue('', '$i') | Unknown XPATH variable at: '$i'
  unit | SELECT a + INTERVAL 1 colour | a unit such as DAY
  placeholder | SELECT ?, ? | near '?
  variable | CREATE VIEW v AS SELECT @a | A view, default or check cannot contain a variable
  variable | SELECT @@colour | Unknown system variable 'colour'
  into | SELECT 1 INTO OUTFILE 'f' | writing a file on the server
  selectPartition | SELECT * FROM t PARTITION (a, b) | naming several partitions
  statement | ANALYZE t | TABLE
  statement | FLUSH TABLES WITH READ LOCK | FLUSH TABLES with a lock
  statement | XA START 'a' | XA is not supported
  statement | colour | a statement
  explain | EXPLAIN DROP TABLE t | EXPLAIN of this statement
  lockTables | LOCK t | TABLES
  lockTables | LOCK TABLES t u | READ or WRITE
  transactionOption | SET TRANSACTION ISOLATION LEVEL colour | an isolation level
  settings | SET GLOBAL a = 1 | SET GLOBAL
  load | LOAD DATA INFILE 'f' INTO TABLE t | reading a file on the server, without LOCAL,
  load | LOAD DATA LOCAL INFILE 'f' INTO TABLE t FIELDS TERMINATED BY '' | a file with fields of fixed width
  head | SELECT 1 | FUNCTION, PROCEDURE, TRIGGER or EVENT
  expect | SELECT a BETWEEN 1 | AND is expected
  take | LOAD DATA LOCAL INFILE 1 | a string is expected
  descend | SELECT \(String(repeating: "- ", count: 401))a | the statement is nested deeper than 400 levels
  word | CREATE TABLE t (a text COLLATE 1) | a name
  uncutName | DROP TABLE 1 | a name
  string | CREATE USER u IDENTIFIED BY x'ff' | Invalid utf8mb4 character string: 'FF'
  integer | CREATE TABLE t (a char(b)) | a whole number
  sqlStatement | CREATE FUNCTION f() RETURNS int COMMIT | Statements about transactions, and definitions, are not allowed in stored function or trigger
  sqlStatement | CREATE PROCEDURE p() USE d | USE, LOCK TABLES and LOAD DATA are not allowed in stored programs
  sqlStatement | CREATE FUNCTION f() RETURNS int EXECUTE s | Dynamic SQL is not allowed in stored function or trigger
  sqlStatement | CREATE FUNCTION f() RETURNS int SELECT 1 | Not allowed to return a result set from a function
  sqlStatement | CREATE PROCEDURE p() | a statement
  block | CREATE PROCEDURE p() BEGIN DECLARE c CURSOR FOR SELECT 1; DECLARE a int; END | Variable or condition declaration after cursor or handler declaration
  block | CREATE PROCEDURE p() BEGIN DECLARE EXIT HANDLER FOR 1 BEGIN END; DECLARE c CURSOR FOR SELECT 1; END | Cursor declaration after handler declaration
  signal | CREATE PROCEDURE p() BEGIN DECLARE c CONDITION FOR 1062; SIGNAL c; END | SIGNAL/RESIGNAL can only use a CONDITION defined with SQLSTATE
  signal | CREATE PROCEDURE p() SIGNAL SQLSTATE '45000' SET colour = 1 | MESSAGE_TEXT or another item of a condition
  body | CREATE PROCEDURE p() CREATE PROCEDURE p() SELECT 1 | Can't create a stored program from within another one
  body | CREATE FUNCTION f() RETURNS int BEGIN END | No RETURN found in FUNCTION f
  body | CREATE PROCEDURE p(a int, A int) SELECT 1 | Duplicate parameter
  head | CREATE TRIGGER g DURING | BEFORE or AFTER, and INSERT, UPDATE or DELETE
  head | CREATE EVENT e DO SELECT 1 | ON SCHEDULE
  handler | CREATE PROCEDURE p() BEGIN DECLARE EXIT HANDLER FOR 1 BEGIN END; DECLARE EXIT HANDLER FOR 1 BEGIN END; END | Duplicate handler declared in the same block
  handler | CREATE PROCEDURE p() BEGIN DECLARE UNDO HANDLER FOR 1 BEGIN END; END | CONTINUE or EXIT
  result | CREATE PROCEDURE p() RETURN 1 | RETURN is only allowed in a FUNCTION
  read | CREATE PROCEDURE p(r ROW (a int)) | ROW or TYPE OF in this place
  declaration | CREATE PROCEDURE p() BEGIN DECLARE r ROW (a int, A int); END | Duplicate field name in ROW
  declaration | CREATE PROCEDURE p() BEGIN DECLARE a TYPE OF a; END | Undeclared variable: a
  sqlStatement | FOR r IN (SELECT 1) DO SELECT r; END FOR | Operand should contain 1 column(s)
  fetch | CREATE PROCEDURE p() FETCH GROUP NEXT ROW | FETCH GROUP NEXT ROW is only allowed in an aggregate function
  opening | CREATE PROCEDURE p() BEGIN DECLARE c CURSOR FOR SELECT 1; OPEN c(1); END | Incorrect parameter count to cursor 'c'
  cursorQuery | CREATE PROCEDURE p() BEGIN DECLARE a int; DECLARE c CURSOR FOR SELECT 1 INTO a; END | Cursor SELECT must not have INTO
  cursor | CREATE PROCEDURE p() BEGIN DECLARE c CURSOR FOR SELECT 1; DECLARE c CURSOR FOR SELECT 1; END | Duplicate cursor: c
  step | CREATE PROCEDURE p() a: BEGIN END b | End-label without match
  step | CREATE PROCEDURE p() a: BEGIN a: BEGIN END; END | Redefining label a
  step | CREATE PROCEDURE p() a: SELECT 1 | BEGIN or a loop
  jump | CREATE PROCEDURE p() LEAVE a | LEAVE with no matching label: a
  conditionValue | CREATE PROCEDURE p() SIGNAL c | Undefined CONDITION: c
  conditionValue | CREATE PROCEDURE p() SIGNAL SQLSTATE '00000' | Bad SQLSTATE: '00000'
  eventOptions | CREATE EVENT e ON SCHEDULE EVERY '1:2' HOUR_MINUTE DO SELECT 1 | EVERY with this unit
  target | CREATE PROCEDURE p() SELECT 1 INTO a | Undeclared variable: a
  operand | CREATE TRIGGER g AFTER DELETE ON t FOR EACH ROW SET @a = NEW.a | There is no NEW row in this trigger
  variables | CREATE PROCEDURE p() BEGIN DECLARE a, a int; END | Duplicate variable: a
  declaredCursor | CREATE PROCEDURE p() OPEN c | Undefined CURSOR: c
  diagnostics | CREATE PROCEDURE p() GET DIAGNOSTICS @a = colour | or another item
  variableTarget | CREATE TRIGGER g AFTER DELETE ON t FOR EACH ROW SET NEW.a = 1 | There is no NEW row in this trigger
  variableTarget | CREATE TRIGGER g AFTER DELETE ON t FOR EACH ROW SET OLD.a = 1 | Updating of OLD row
  expectEnd | SELECT 1 a b | near 'b
  programDefinition | ALTER TRIGGER g | near 'g
  footprint | XA colour | near 'colour
  footprint | PAINT t | near 't
  footprint | CREATE colour red | near 'red
  skip | CREATE INDEX i | ON is expected
  """

@Test("Every refusal of MySQL's parser reaches the caller")
func refusedMySQLStatements() {
  for line in statements.split(separator: "\n") {
    let parts = line.split(separator: " | ")
    let error = #expect(throws: SQLError.self, "\(line.prefix(100))") {
      if parts[0] == "head", !parts[1].hasPrefix("CREATE") { _ = try MySQLParser.parse(stored: String(parts[1])) }
      if ["footprint", "skip"].contains(parts[0]) {
        _ = try MySQLFootprint(logged: String(parts[1]), mode: [])
        return
      }
      var script = MySQLScript(parts[1].utf8.map { $0 == UInt8(ascii: "~") ? 0xff : $0 })
      _ = try MySQLParser.parse(
        script.next([]).text, mode: parts[0] == "unary" ? .highNotPrecedence : [],
        arguments: [.init(.integer(1), .int8)]
      ) { _ in nil }
    }
    #expect(error?.message.contains(parts[2]) == true, "\(line.prefix(100))")
  }
}

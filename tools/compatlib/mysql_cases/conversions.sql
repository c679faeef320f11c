CREATE TABLE ledger (id int PRIMARY KEY, ref varchar(30), n bigint, amount decimal(30,2), raw varbinary(30), name varchar(9))
INSERT INTO ledger VALUES (1, '9007199254740993', 9007199254740992, 9007199254740992, '9007199254740993', 'a'), (2, '9007199254740992', 9007199254740993, 5, '7', 'B')
SELECT a.id, b.id FROM ledger a JOIN ledger b ON a.ref = b.n
SELECT id, ref = n, ref > n, raw = n, ref <=> n, ref IN (n, 5), CASE ref WHEN n THEN 1 ELSE 0 END, ref = amount FROM ledger
SELECT id FROM ledger WHERE ref = 9007199254740993
SELECT id FROM ledger WHERE ref IN (SELECT n FROM ledger WHERE id = 2)
SELECT id FROM ledger WHERE amount = CONCAT('900719925474099', '3')
SELECT id FROM ledger WHERE n = JSON_VALUE('[9007199254740993]', '$[0]')
SELECT '1e400000' > n, '-1e400000' < n, name = 0 FROM ledger
SELECT id, name = _binary 'A', name = BINARY 'A', name = x'41', name LIKE _binary 'b', name IN (_binary 'b', 'x'), _binary 'a' = 'A' FROM ledger
SELECT HEX(_latin1 x'e9'), _latin1 x'e980' = 'é€', HEX(_binary 'é')
SELECT _utf8mb4 x'ff'
CREATE TABLE stay (id int PRIMARY KEY, at datetime(6), day date, hour time, stamp timestamp NULL, note varchar(30), KEY (at))
INSERT INTO stay VALUES (1, '2021-06-30 23:59:59.999999', '2021-06-30', '10:00', '2021-06-30 10:00', '2021-06-31'), (2, '2021-07-01', '2021-07-01', '0:00', '2021-07-01', 'soon')
SELECT id, at < '2021-06-31', at <= '2021-06-31', at = '2021-06-31', at <> '2021-06-31', at >= '2021-06-31', at > '2021-06-31', '2021-06-31' < at, '2021-06-31' >= at FROM stay
SELECT id FROM stay WHERE at BETWEEN '2021-06-00' AND '2021-06-31'
SELECT id FROM stay WHERE day NOT BETWEEN '2021-06-31' AND '2022-00-00'
SELECT id FROM stay WHERE at >= '2021-07-01T00:00:00.000Z'
SELECT id FROM stay WHERE day = '2021-06-30 00:00:00+02:00'
SELECT id FROM stay WHERE day NOT IN ('', 'never', '2021-06-30Z')
SELECT id, at > '', at > 'x', at < '2021-13-01', day < note, day < 20210631, day > 0, stamp < '2021-06-31', hour > '', hour = '10:00:00Z' FROM stay
SELECT DATE('2021-03-01T10:00:00Z'), CAST('2021-03-01 10:00:00.25+02' AS datetime(2)), CAST('20210301T100000Z' AS datetime), CAST('2021-03x01' AS date), CAST('10:11 pm' AS time)
INSERT INTO stay (id, at) VALUES (3, '2021-03-01T10:00:00Z')
INSERT INTO stay (id, at) VALUES (3, '2021-03-01 10:00:00+02')
INSERT INTO stay (id, hour) VALUES (3, '10:00:00Z')
INSERT IGNORE INTO stay (id, at, hour) VALUES (3, '2021-03-01T10:00:00Z', '10:00:00Z')
UPDATE stay SET note = 'all' WHERE at > 'x'
UPDATE stay SET note = 'june' WHERE at < '2021-06-31'
SELECT id, at, hour, note FROM stay
SELECT 'é' = BINARY 'é', HEX('''́'), HEX(SUBSTRING_INDEX('a\r\nb', '\n', 1)), HEX(QUOTE('''́')), FIND_IN_SET('é' COLLATE utf8mb4_bin, 'é,é')
SELECT JSON_VALUE('{"́a": 3}', '$."́a"'), JSON_VALUE('{"́a": 3}', '$.́a'), JSON_VALUE('{"é": 1, "é": 2}', '$."é"')
SET @`é` = 1, @`é` = 2
SELECT @`é`, @`é`
CREATE TABLE marks (`é` int, `é` enum('é', 'é') COLLATE utf8mb4_bin, s set('a', '́b'))
INSERT INTO marks VALUES (1, 'é', 'a,́b')
SELECT `é`, HEX(`é`), `é` + 0, s + 0 FROM marks
SET NAMES latin1
UPDATE ledger SET raw = 'é', name = 'é' WHERE id = 1
UPDATE ledger SET raw = _binary 'é' WHERE id = 2
SET NAMES utf8mb4
SELECT HEX(raw), HEX(name) FROM ledger
CREATE TABLE halves (id int PRIMARY KEY, whole int, single float)
INSERT INTO halves VALUES (1, 2.5e0, -2.5), (2, 2.5, 3.5), (3, '2.5', 0.5), (4, 3.5e0, 1e10)
ALTER TABLE halves MODIFY single bigint
SELECT * FROM halves
-- Years and ZEROFILL keep their zeros in texts. MODIFY to bit reads a text as a number.
CREATE TABLE filled (id int PRIMARY KEY, n int(4) ZEROFILL, y year, tag varchar(9), flags varchar(3));
INSERT INTO filled VALUES (1, 5, 0, NULL, '7'), (2, 123456, 2024, NULL, '200'), (3, NULL, NULL, NULL, NULL);
SELECT id, concat(n, '/', y), length(n), n LIKE '000%', n + 1, n = '5', coalesce(n, 'none') FROM filled ORDER BY id;
UPDATE filled SET tag = n;
ALTER TABLE filled MODIFY y varchar(4), MODIFY flags bit(8), MODIFY n varchar(9);
SELECT id, n, tag, y, flags + 0 FROM filled ORDER BY id;

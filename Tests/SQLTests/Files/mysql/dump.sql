-- tools/compat --mysql also dumps these tables and restores them; it expects each statement on one line.
CREATE TABLE writer (id int unsigned AUTO_INCREMENT PRIMARY KEY, name varchar(40) NOT NULL UNIQUE COMMENT 'it''s shown', born date, kind enum('a','b''c') NOT NULL DEFAULT 'a', tags set('x','y'), photo blob, flags bit(9), seen timestamp NULL DEFAULT current_timestamp() ON UPDATE current_timestamp()) COMMENT 'Wer schreibt';
--> OK
CREATE TABLE book (id bigint AUTO_INCREMENT PRIMARY KEY, writer int unsigned, title varchar(200) COLLATE utf8mb4_bin, body mediumtext, price decimal(8,2) DEFAULT 1.50 CHECK (price >= 0), gross decimal(9,2) AS (price * 2) STORED, weight double, facts json, printed year, took time(3), sold datetime(6), KEY title (title(10), price DESC), FULLTEXT body (body), CONSTRAINT by_writer FOREIGN KEY (writer) REFERENCES writer (id) ON DELETE CASCADE);
--> OK
CREATE TABLE `odd ``name` (`select` char(3), `ü` binary(2)) CHARSET latin1;
--> OK
CREATE TABLE visit (id int PRIMARY KEY, n tinyint(1)) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN MAXVALUE);
--> OK
CREATE VIEW author AS SELECT w.name, count(b.id) AS books FROM writer w LEFT JOIN book b ON b.writer = w.id GROUP BY w.name;
--> OK
INSERT INTO writer VALUES (1, 'O''Neil \\ "😀"', '1970-01-01', 'b''c', 'x,y', x'00ff275c0a1a', b'100000001', '2024-02-29 10:00:00'), (7, 'Zoë', NULL, 'a', '', '', 0, NULL);
--> OK, 2 affected, id 7
INSERT INTO book (writer, title, body, weight, facts, printed, took, sold) VALUES (1, 'A', 'line\nline\0;', 1e-20, '{"b": 1,  "a": [null]}', 1999, '-100:00:00.5', '2024-01-01 00:00:00.000001'), (NULL, 'a', NULL, 0.1, NULL, NULL, NULL, NULL);
--> OK, 2 affected, id 1
INSERT INTO `odd ``name` VALUES ('é€', 'a');
--> OK, 1 affected
INSERT INTO visit VALUES (1, TRUE), (20, 5);
--> OK, 2 affected
SELECT * FROM author;
--> [name text | books int]
--> O'Neil \ "😀" | 1
--> Zoë | 0
SELECT id, title, body, gross, weight FROM book;
--> [id int | title text | body text | gross decimal | weight double]
--> 1 | A | "line\nline\x00;" | 3.00 | 1e-20
--> 2 | a | NULL | 3.00 | 0.1
CREATE SEQUENCE ticket START WITH 5 INCREMENT BY 2;
--> OK

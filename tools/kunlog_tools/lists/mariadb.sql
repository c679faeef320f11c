-- One object of each kind, so that the system views have something to show.
CREATE DATABASE shop
USE shop
CREATE TABLE abc (id int AUTO_INCREMENT PRIMARY KEY, n int CHECK (n > 0))
CREATE TABLE line (id int, FOREIGN KEY (id) REFERENCES abc (id))
CREATE VIEW doubled AS SELECT n * 2 AS n FROM abc
CREATE FUNCTION twice(n int) RETURNS int DETERMINISTIC RETURN n * 2
CREATE TRIGGER pass BEFORE UPDATE ON abc FOR EACH ROW SET NEW.n = NEW.n
CREATE EVENT daily ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM line
CREATE USER reader IDENTIFIED BY 'abc'
GRANT SELECT ON shop.* TO reader
GRANT INSERT, UPDATE (n) ON abc TO reader
INSERT INTO abc (n) VALUES (1), (2)
SET @n = 1

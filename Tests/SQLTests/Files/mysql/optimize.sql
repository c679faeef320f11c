-- OPTIMIZE TABLE commits, and keeps rows, keys and counters.
CREATE TABLE note (id int AUTO_INCREMENT PRIMARY KEY, title varchar(20) UNIQUE, kind enum('a', 'b') DEFAULT 'b');
INSERT INTO note (title) VALUES ('One'), ('Two'), ('Three');
BEGIN;
DELETE FROM note WHERE id = 3;
OPTIMIZE TABLE note;
ROLLBACK;
INSERT INTO note (title) VALUES ('Four');
INSERT INTO note (title) VALUES ('ONE');
SELECT * FROM note ORDER BY id;

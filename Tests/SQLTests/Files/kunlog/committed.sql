-- Rows that cannot be sent after the commit give 40003. Any other error would say that nothing was written.
CREATE TABLE price (id int PRIMARY KEY, sign text DEFAULT '€');
--> CREATE TABLE
SET client_encoding = 'LATIN1';
--> SET
INSERT INTO price (id) VALUES (1) RETURNING sign;
--> ERROR 40003: the statement is committed, but its rows could not be sent
UPDATE price SET id = 2 RETURNING sign;
--> ERROR 40003: the statement is committed, but its rows could not be sent
COPY (INSERT INTO price (id) VALUES (3) RETURNING sign) TO STDOUT;
--> ERROR 40003: the statement is committed, but its rows could not be sent
SELECT sign FROM price;
--> ERROR 22P05: character with byte sequence 0xe2 0x82 0xac in encoding "UTF8" has no equivalent in encoding "LATIN1"
BEGIN;
--> BEGIN
INSERT INTO price (id) VALUES (4) RETURNING sign;
--> ERROR 22P05: character with byte sequence 0xe2 0x82 0xac in encoding "UTF8" has no equivalent in encoding "LATIN1"
COMMIT;
--> ROLLBACK
SELECT id FROM price;
--> [id int4]
--> 2
--> 3

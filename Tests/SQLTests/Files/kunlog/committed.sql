-- Rows that cannot be sent after the commit give 40003. Any other error would say that nothing was written.
CREATE TABLE price (id int PRIMARY KEY, sign text DEFAULT '€');
SET client_encoding = 'LATIN1';
INSERT INTO price (id) VALUES (1) RETURNING sign;
UPDATE price SET id = 2 RETURNING sign;
COPY (INSERT INTO price (id) VALUES (3) RETURNING sign) TO STDOUT;
SELECT sign FROM price;
BEGIN;
INSERT INTO price (id) VALUES (4) RETURNING sign;
COMMIT;
SELECT id FROM price;

CREATE TABLE bare ();
BEGIN;
CREATE TABLE bare ();
COMMIT;
SELECT to_regclass('bare');
BEGIN;
CREATE TABLE bare ();
DROP TABLE bare;
COMMIT;

CREATE TABLE bare ();
--> ERROR 0A000: table "bare" has no columns, which is not supported
BEGIN;
--> BEGIN
CREATE TABLE bare ();
--> CREATE TABLE
COMMIT;
--> ERROR 0A000: table "bare" has no columns, which is not supported
SELECT to_regclass('bare');
--> [to_regclass regclass]
--> NULL
BEGIN;
--> BEGIN
CREATE TABLE bare ();
--> CREATE TABLE
DROP TABLE bare;
--> DROP TABLE
COMMIT;
--> COMMIT

-- The rows that MERGE inserts need not be visible, unlike those that it updates.
CREATE TABLE note (id int PRIMARY KEY, level int);
--> CREATE TABLE
INSERT INTO note VALUES (1, 1);
--> INSERT 0 1
CREATE ROLE note_merger;
--> CREATE ROLE
GRANT ALL ON note TO note_merger;
--> GRANT
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY visible ON note USING (level < 10) WITH CHECK (level < 20);
--> CREATE POLICY
SET ROLE note_merger;
--> SET
MERGE INTO note USING (VALUES (2)) s (k) ON id = k WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (k, 15);
--> MERGE 1
MERGE INTO note USING (VALUES (3)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET level = 2 WHEN NOT MATCHED THEN INSERT VALUES (k, 15);
--> MERGE 1
MERGE INTO note USING (VALUES (4)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, 25);
--> ERROR 42501: new row violates row-level security policy for table "note"
MERGE INTO note USING (VALUES (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET level = 15;
--> ERROR 42501: new row violates row-level security policy for table "note"
RESET ROLE;
--> RESET
SELECT * FROM note;
--> [id int4 | level int4]
--> 1 | 1
--> 2 | 15
--> 3 | 15
DROP TABLE note;
--> DROP TABLE
DROP ROLE note_merger;
--> DROP ROLE

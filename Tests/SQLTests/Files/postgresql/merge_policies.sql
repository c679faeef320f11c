-- The rows that MERGE inserts need not be visible, unlike those that it updates.
CREATE TABLE note (id int PRIMARY KEY, level int);
INSERT INTO note VALUES (1, 1);
CREATE ROLE note_merger;
GRANT ALL ON note TO note_merger;
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON note USING (level < 10) WITH CHECK (level < 20);
SET ROLE note_merger;
MERGE INTO note USING (VALUES (2)) s (k) ON id = k WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (k, 15);
MERGE INTO note USING (VALUES (3)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET level = 2 WHEN NOT MATCHED THEN INSERT VALUES (k, 15);
MERGE INTO note USING (VALUES (4)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, 25);
MERGE INTO note USING (VALUES (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET level = 15;
RESET ROLE;
SELECT * FROM note;
DROP TABLE note;
DROP ROLE note_merger;

-- ON CONFLICT DO UPDATE on a view neither returns nor changes a row that the view hides.
CREATE TABLE note (id int PRIMARY KEY, owner text NOT NULL DEFAULT 'me', body text);
--> CREATE TABLE
INSERT INTO note VALUES (1, 'other', 'private'), (2, 'me', 'mine'), (3, 'me', NULL);
--> INSERT 0 3
CREATE VIEW mine WITH (security_barrier) AS SELECT * FROM note WHERE owner = 'me' WITH CHECK OPTION;
--> CREATE VIEW
CREATE VIEW written AS SELECT * FROM mine WHERE body <> '';
--> CREATE VIEW
INSERT INTO mine (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET owner = excluded.owner RETURNING *;
--> ERROR 55000: conflicting row is not visible through view "mine"
INSERT INTO mine (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET body = 'x' WHERE mine.body::int = 1;
--> ERROR 55000: conflicting row is not visible through view "mine"
INSERT INTO mine (id) VALUES (1) ON CONFLICT DO NOTHING RETURNING *;
--> [id int4 | owner text | body text]
--> INSERT 0 0
INSERT INTO mine (id) VALUES (2), (4) ON CONFLICT (id) DO UPDATE SET body = mine.body || '!' RETURNING *;
--> [id int4 | owner text | body text]
--> 2 | me | mine!
--> 4 | me | NULL
--> INSERT 0 2
INSERT INTO written (id, body) VALUES (3, 'new') ON CONFLICT (id) DO UPDATE SET body = excluded.body;
--> ERROR 55000: conflicting row is not visible through view "written"
SELECT * FROM note;
--> [id int4 | owner text | body text]
--> 1 | other | private
--> 2 | me | mine!
--> 3 | me | NULL
--> 4 | me | NULL

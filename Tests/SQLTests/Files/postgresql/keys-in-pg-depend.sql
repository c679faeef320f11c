-- pgTAP and pgAdmin find keys through pg_depend.
CREATE TABLE author (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE post (id int PRIMARY KEY, author int REFERENCES author);
--> CREATE TABLE
SELECT conname, refobjid::regclass::text, deptype FROM pg_depend d JOIN pg_constraint k ON k.oid = d.objid JOIN pg_class i ON i.oid = d.refobjid
  WHERE classid = 'pg_constraint'::regclass AND conrelid = 'post'::regclass AND i.relkind IN ('i', 'I');
--> [conname name | refobjid text | deptype "char"]
--> post_author_fkey | author_pkey | n
SELECT conname, deptype FROM pg_depend d JOIN pg_constraint k ON k.oid = d.refobjid WHERE objid = 'author_pkey'::regclass
  AND refclassid = 'pg_constraint'::regclass;
--> [conname name | deptype "char"]
--> author_pkey | i
CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM post;
--> SELECT 1
ALTER MATERIALIZED VIEW counted RENAME TO posts;
--> ALTER MATERIALIZED VIEW
SELECT relreplident, rulename FROM pg_class c JOIN pg_rewrite ON ev_class = c.oid WHERE relname = 'posts';
--> [relreplident "char" | rulename name]
--> d | _RETURN

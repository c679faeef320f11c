-- COPY reports a refused row before a later malformed one, but checks keys last.
CREATE TABLE note (id int PRIMARY KEY CHECK (id > 0), words tsvector);
--> CREATE TABLE
COPY note FROM STDIN;
\N	dog
2	a:0
\.
--> ERROR 23502: null value in column "id" of relation "note" violates not-null constraint
COPY note FROM STDIN;
0	dog
2
\.
--> ERROR 23514: new row for relation "note" violates check constraint "note_id_check"
COPY note FROM STDIN;
1	dog
1	dog
2	a:0
\.
--> ERROR 42601: wrong position info in tsvector: "a:0"
COPY note FROM STDIN;
1	dog
x	dog
0	dog
\.
--> ERROR 22P02: invalid input syntax for type integer: "x"
SELECT count(*) FROM note;
--> [count int8]
--> 0
-- COPY leaves out generated columns, even if the table has no others.
-- unpartitioned: a generated column cannot be a partition key
CREATE TABLE fixed (one int GENERATED ALWAYS AS (1) STORED);
--> CREATE TABLE
INSERT INTO fixed DEFAULT VALUES;
--> INSERT 0 1
COPY fixed TO STDOUT;
--> ""
--> COPY 1

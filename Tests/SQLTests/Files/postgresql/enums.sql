CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');
--> CREATE TYPE
CREATE TYPE mood AS ENUM ('x');
--> ERROR 42710: type "mood" already exists
CREATE TYPE twice AS ENUM ('a', 'a');
--> ERROR 23505: duplicate key value violates unique constraint "pg_enum_typid_label_index"
CREATE TABLE person (id int PRIMARY KEY, m mood DEFAULT 'ok', past mood[]);
--> CREATE TABLE
CREATE INDEX ON person (m);
--> CREATE INDEX
INSERT INTO person VALUES (1, 'happy', '{sad,ok}'), (2, 'sad', NULL), (3, DEFAULT, ARRAY['ok', 'happy']::mood[]);
--> INSERT 0 3
INSERT INTO person VALUES (4, 'angry');
--> ERROR 22P02: invalid input value for enum mood: "angry"
SELECT * FROM person ORDER BY m, id;
--> [id int4 | m user-defined | past user-defined]
--> 2 | sad | NULL
--> 3 | ok | {ok,happy}
--> 1 | happy | {sad,ok}
SELECT * FROM person WHERE m > 'sad' ORDER BY id;
--> [id int4 | m user-defined | past user-defined]
--> 1 | happy | {sad,ok}
--> 3 | ok | {ok,happy}
SELECT * FROM person WHERE m = 'angry';
--> ERROR 22P02: invalid input value for enum mood: "angry"
SELECT id FROM person WHERE m IN ('sad', 'happy') ORDER BY id;
--> [id int4]
--> 1
--> 2
SELECT id FROM person WHERE 'ok' = ANY (past) ORDER BY id;
--> [id int4]
--> 1
--> 3
SELECT id, past[1], array_length(past, 1) FROM person ORDER BY id;
--> [id int4 | past user-defined | array_length int4]
--> 1 | sad | 2
--> 2 | NULL | NULL
--> 3 | ok | 2
SELECT min(m), max(m), count(DISTINCT m) FROM person;
--> [min user-defined | max user-defined | count int8]
--> sad | happy | 3
SELECT m, count(*) FROM person GROUP BY m ORDER BY m;
--> [m user-defined | count int8]
--> sad | 1
--> ok | 1
--> happy | 1
SELECT m::text, upper(m::text), m || '?' FROM person ORDER BY id;
--> [m text | upper text | ?column? text]
--> happy | HAPPY | happy?
--> sad | SAD | sad?
--> ok | OK | ok?
SELECT 'ok'::text::mood;
--> [mood user-defined]
--> ok
SELECT 1::mood;
--> ERROR 42846: cannot cast type integer to mood
SELECT enum_first(NULL::mood), enum_last(NULL::mood), enum_range(NULL::mood), enum_range('ok'::mood, NULL);
--> [enum_first user-defined | enum_last user-defined | enum_range user-defined | enum_range user-defined]
--> sad | happy | {sad,ok,happy} | {ok,happy}
SELECT to_json(m), jsonb_build_object('m', m, 'past', past) FROM person ORDER BY id;
--> [to_json json | jsonb_build_object jsonb]
--> "\"happy\"" | {"m": "happy", "past": ["sad", "ok"]}
--> "\"sad\"" | {"m": "sad", "past": null}
--> "\"ok\"" | {"m": "ok", "past": ["ok", "happy"]}
ALTER TYPE mood ADD VALUE 'fine' BEFORE 'happy';
--> ALTER TYPE
ALTER TYPE mood ADD VALUE 'fine';
--> ERROR 42710: enum label "fine" already exists
ALTER TYPE mood ADD VALUE IF NOT EXISTS 'fine';
--> ALTER TYPE
ALTER TYPE mood ADD VALUE 'x' BEFORE 'unknown';
--> ERROR 22023: "unknown" is not an existing enum label
SELECT 'fine'::mood > 'ok'::mood, 'fine'::mood < 'happy'::mood;
--> [?column? bool | ?column? bool]
--> t | t
ALTER TYPE mood RENAME VALUE 'ok' TO 'okay';
--> ALTER TYPE
ALTER TYPE mood RENAME VALUE 'ok' TO 'okay';
--> ERROR 22023: "ok" is not an existing enum label
ALTER TYPE mood RENAME VALUE 'okay' TO 'sad';
--> ERROR 42710: enum label "sad" already exists
INSERT INTO person (id) VALUES (5);
--> INSERT 0 1
SELECT id, m FROM person ORDER BY id;
--> [id int4 | m user-defined]
--> 1 | happy
--> 2 | sad
--> 3 | okay
--> 5 | okay
SELECT enumlabel FROM pg_enum WHERE enumtypid = 'mood'::regtype ORDER BY enumsortorder;
--> [enumlabel name]
--> sad
--> okay
--> fine
--> happy
SELECT typname, typtype, typcategory FROM pg_type WHERE typname IN ('mood', '_mood') ORDER BY 1;
--> [typname name | typtype "char" | typcategory "char"]
--> _mood | b | A
--> mood | e | E
SELECT data_type, udt_name FROM information_schema.columns WHERE table_name = 'person' ORDER BY ordinal_position;
--> [data_type varchar | udt_name name]
--> integer | int4
--> USER-DEFINED | mood
--> ARRAY | _mood
DROP TYPE mood;
--> ERROR 2BP01: cannot drop type mood because other objects depend on it
ALTER TYPE mood RENAME TO temper;
--> ALTER TYPE
SELECT m::temper FROM person ORDER BY id;
--> [m user-defined]
--> happy
--> sad
--> okay
--> okay
INSERT INTO person (id) VALUES (6);
--> INSERT 0 1
DROP TYPE temper CASCADE;
--> DROP TYPE
SELECT * FROM person ORDER BY id;
--> [id int4]
--> 1
--> 2
--> 3
--> 5
--> 6
DROP TYPE temper;
--> ERROR 42704: type "temper" does not exist
DROP TYPE IF EXISTS temper;
--> DROP TYPE

-- Indexes serve the order of a language. postgresql/language_indexes.sql compares the rows.
CREATE TABLE book (id int PRIMARY KEY, shelf text COLLATE "sv-x-icu" NOT NULL, title text COLLATE "sv-x-icu", plain text, code text)
  WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE tag (name text COLLATE "sv-x-icu" PRIMARY KEY) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE part (id int PRIMARY KEY, title text COLLATE "sv-x-icu") PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE part_0 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE part_1 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (shard = 2);
--> CREATE TABLE
CREATE INDEX ON book (title);
--> CREATE INDEX
CREATE INDEX ON book (shelf, title DESC);
--> CREATE INDEX
CREATE INDEX ON book (lower(title));
--> CREATE INDEX
CREATE INDEX ON book (plain COLLATE "de-x-icu");
--> CREATE INDEX
CREATE INDEX ON book (code);
--> CREATE INDEX
INSERT INTO book SELECT g, 'ä' || g % 2, CASE WHEN g % 3 > 0 THEN md5(g::text) END, md5(g::text), md5(g::text)
  FROM generate_series(1, 3000) g;
--> INSERT 0 3000
INSERT INTO tag SELECT plain FROM book;
--> INSERT 0 3000
INSERT INTO part SELECT id, title FROM book;
--> INSERT 0 3000
CREATE INDEX ON part (title);
--> CREATE INDEX
CREATE FUNCTION reading_many(VARIADIC queries text[]) RETURNS SETOF text LANGUAGE plpgsql AS $$
  DECLARE query text; line text; total int;
  BEGIN
    FOREACH query IN ARRAY queries LOOP
      total := 0;
      FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
        total := total + coalesce(substring(line FROM 'Rows Read: (\d+)')::int, 0);
      END LOOP;
      IF total > 200 THEN RETURN NEXT query; END IF;
    END LOOP;
  END $$;
--> CREATE FUNCTION
SELECT reading_many(
  $$SELECT * FROM book ORDER BY title LIMIT 20$$,
  $$SELECT * FROM book WHERE title IS NOT NULL ORDER BY title DESC LIMIT 20$$,
  $$SELECT * FROM book WHERE title BETWEEN 'a0' AND 'A2'$$,
  $$SELECT * FROM book WHERE (title, id) > ('c', 7) ORDER BY title, id LIMIT 20$$,
  $$SELECT * FROM book WHERE shelf = 'ä1' AND title < 'c' ORDER BY title DESC LIMIT 20$$,
  $$SELECT * FROM book WHERE title = 'c' OR title LIKE 'ab%'$$,
  $$SELECT * FROM book ORDER BY lower(title) LIMIT 20$$,
  $$SELECT * FROM book ORDER BY plain COLLATE "de-x-icu" LIMIT 20$$,
  $$SELECT min(title), max(title) FROM book$$,
  $$SELECT min(title) FROM book WHERE shelf = 'ä1'$$,
  $$UPDATE book SET id = id WHERE title > 'fe'$$,
  $$SELECT * FROM book JOIN tag ON name = plain ORDER BY title LIMIT 20$$,
  $$SELECT * FROM tag WHERE name > 'c' ORDER BY name LIMIT 20$$,
  $$SELECT * FROM part WHERE title > 'c' ORDER BY title LIMIT 20$$,
  $$SELECT * FROM part ORDER BY title LIMIT 20 OFFSET 20$$,
  $$SELECT min(title), max(title) FROM part$$);
--> [reading_many text]
-- Joins across shards read a page.
CREATE TABLE loan (book int PRIMARY KEY, days int) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
INSERT INTO loan SELECT id, id % 30 FROM book;
--> INSERT 0 3000
SELECT reading_many(
  $$SELECT * FROM book JOIN loan ON book = id ORDER BY title LIMIT 20$$,
  $$SELECT * FROM loan JOIN book ON book = id WHERE title IS NOT NULL ORDER BY title DESC LIMIT 20 OFFSET 20$$,
  $$SELECT * FROM book JOIN loan ON book = id ORDER BY shelf LIMIT 20$$,
  $$SELECT * FROM book JOIN loan ON book = id ORDER BY lower(title) LIMIT 20$$,
  $$SELECT * FROM book JOIN loan ON book = id ORDER BY plain COLLATE "de-x-icu" LIMIT 20$$,
  $$SELECT * FROM part JOIN loan ON book = id ORDER BY title LIMIT 20$$,
  $$SELECT title, sum(days) FROM part JOIN loan ON book = id GROUP BY id ORDER BY title LIMIT 20$$);
--> [reading_many text]
-- No index has this order, until the column gets it.
SELECT reading_many($$SELECT * FROM book ORDER BY code COLLATE "sv-x-icu" LIMIT 20$$);
--> [reading_many text]
--> SELECT * FROM book ORDER BY code COLLATE "sv-x-icu" LIMIT 20
ALTER TABLE book ALTER code TYPE text COLLATE "sv-x-icu", ALTER title TYPE text COLLATE "de-x-icu";
--> ALTER TABLE
ALTER TABLE book RENAME code TO label;
--> ALTER TABLE
ALTER TABLE tag ADD uses int;
--> ALTER TABLE
SELECT reading_many(
  $$SELECT * FROM book ORDER BY label LIMIT 20$$,
  $$SELECT * FROM book ORDER BY title LIMIT 20$$,
  $$SELECT * FROM book ORDER BY lower(title) LIMIT 20$$,
  $$SELECT * FROM tag ORDER BY name LIMIT 20$$);
--> [reading_many text]

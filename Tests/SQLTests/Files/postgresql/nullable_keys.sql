-- ORDER BY keys that allow NULL, under LIMIT, where an index has them. SQLite's indexes put NULL at the other end.
CREATE TABLE task (id int PRIMARY KEY, team int NOT NULL, rank int, due int, size int, name text);
--> CREATE TABLE
CREATE INDEX ON task (rank, due, size);
--> CREATE INDEX
CREATE INDEX ON task (team, rank, due);
--> CREATE INDEX
CREATE INDEX ON task (name, due) WHERE size > 1;
--> CREATE INDEX
INSERT INTO task SELECT g, g % 3, nullif(g % 4, 0), nullif(g % 11, 0), nullif(g % 5, 0), 'n' || nullif(g % 13, 0)
  FROM generate_series(1, 600) g;
--> INSERT 0 600
SELECT rank, due FROM task ORDER BY rank, due LIMIT 3;
--> [rank int4 | due int4]
--> 1 | 1
--> 1 | 1
--> 1 | 1
SELECT rank, due FROM task ORDER BY rank, due LIMIT 4 OFFSET 148;
--> [rank int4 | due int4]
--> 1 | NULL
--> 1 | NULL
--> 2 | 1
--> 2 | 1
SELECT rank, due FROM task ORDER BY rank DESC, due DESC LIMIT 4 OFFSET 12;
--> [rank int4 | due int4]
--> NULL | NULL
--> NULL | 10
--> NULL | 10
--> NULL | 10
SELECT rank, due FROM task ORDER BY rank, due LIMIT 4 OFFSET 448;
--> [rank int4 | due int4]
--> 3 | NULL
--> 3 | NULL
--> NULL | 1
--> NULL | 1
SELECT rank, due, size FROM task ORDER BY rank, due, size LIMIT 5 OFFSET 9;
--> [rank int4 | due int4 | size int4]
--> 1 | 1 | 4
--> 1 | 1 | 4
--> 1 | 1 | NULL
--> 1 | 1 | NULL
--> 1 | 1 | NULL
SELECT rank, due FROM task WHERE team = 1 ORDER BY rank, due LIMIT 4 OFFSET 148;
--> [rank int4 | due int4]
--> 3 | NULL
--> 3 | NULL
--> NULL | 1
--> NULL | 1
SELECT rank, due FROM task WHERE id % 2 = 1 ORDER BY rank, due LIMIT 4 OFFSET 148;
--> [rank int4 | due int4]
--> 1 | NULL
--> 1 | NULL
--> 3 | 1
--> 3 | 1
SELECT rank, due FROM task WHERE id % 100 = 4 OR id = 5 ORDER BY rank, due LIMIT 20;
--> [rank int4 | due int4]
--> 1 | 5
--> NULL | 4
--> NULL | 5
--> NULL | 6
--> NULL | 7
--> NULL | 8
--> NULL | 9
SELECT rank, due FROM task WHERE (rank, due) > (1, 9) ORDER BY rank, due LIMIT 4 OFFSET 12;
--> [rank int4 | due int4]
--> 1 | 10
--> 1 | 10
--> 2 | 1
--> 2 | 1
SELECT name, due FROM task WHERE size > 2 AND name LIKE 'n1%' ORDER BY name, due LIMIT 4 OFFSET 16;
--> [name text | due int4]
--> n1 | 9
--> n1 | 10
--> n1 | NULL
--> n10 | 1
SELECT t.id, first.* FROM task t, LATERAL (SELECT rank, due FROM task WHERE team = t.id ORDER BY rank, due LIMIT 2 OFFSET 49) first
  WHERE t.id < 4;
--> [id int4 | rank int4 | due int4]
--> 1 | 1 | NULL
--> 1 | 2 | 1
--> 2 | 1 | NULL
--> 2 | 2 | 1
PREPARE page (int, int, int) AS SELECT rank, due FROM task WHERE $3 IS NULL OR team = $3 ORDER BY rank, due LIMIT $1 OFFSET $2;
--> PREPARE
EXECUTE page(3, 149, NULL);
--> [rank int4 | due int4]
--> 1 | NULL
--> 2 | 1
--> 2 | 1
EXECUTE page(3, 449, NULL);
--> [rank int4 | due int4]
--> 3 | NULL
--> NULL | 1
--> NULL | 1
EXECUTE page(3, 49, 2);
--> [rank int4 | due int4]
--> 1 | NULL
--> 2 | 1
--> 2 | 1
EXECUTE page(NULL, 597, NULL);
--> [rank int4 | due int4]
--> NULL | NULL
--> NULL | NULL
--> NULL | NULL
EXECUTE page(2, NULL, 2);
--> [rank int4 | due int4]
--> 1 | 1
--> 1 | 1
EXECUTE page(0, 0, 2);
--> [rank int4 | due int4]
EXECUTE page(-1, 0, 2);
--> ERROR 2201W: LIMIT must not be negative
-- Pages on both sides of the count at which the plan changes have each row once.
CREATE FUNCTION paged() RETURNS bigint LANGUAGE plpgsql AS $$
  DECLARE ids int[];
  BEGIN
    FOR page IN 0..19 LOOP
      ids := ids || ARRAY(SELECT id FROM task ORDER BY rank, due, id LIMIT 30 OFFSET page * 30);
    END LOOP;
    RETURN (SELECT count(DISTINCT id) FROM unnest(ids) id);
  END $$;
--> CREATE FUNCTION
SELECT paged();
--> [paged int8]
--> 600

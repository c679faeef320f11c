-- A date selects the partitions of a timestamp key by the session's time zone.
CREATE TABLE visit (at timestamptz NOT NULL, n int) PARTITION BY RANGE (at);
--> CREATE TABLE
CREATE TABLE visit_1 PARTITION OF visit FOR VALUES FROM ('2024-01-01 00:00Z') TO ('2024-02-01 00:00Z');
--> CREATE TABLE
CREATE TABLE visit_2 PARTITION OF visit FOR VALUES FROM ('2024-02-01 00:00Z') TO ('2024-03-01 00:00Z');
--> CREATE TABLE
INSERT INTO visit VALUES ('2024-01-31 20:00Z', 1), ('2024-01-31 23:00Z', 2), ('2024-02-01 00:00Z', 3), ('2024-02-01 04:00Z', 4);
--> INSERT 0 4
PREPARE since (date) AS SELECT n FROM visit WHERE at >= $1;
--> PREPARE
SET timezone = 'UTC';
--> SET
EXECUTE since ('2024-02-01');
--> [n int4]
--> 3
--> 4
SET timezone = 'Europe/Berlin';
--> SET
EXECUTE since ('2024-02-01');
--> [n int4]
--> 2
--> 3
--> 4
SELECT n FROM visit WHERE at = date '2024-02-01';
--> [n int4]
--> 2
SET timezone = 'America/New_York';
--> SET
SELECT n FROM visit WHERE date '2024-02-01' > at;
--> [n int4]
--> 1
--> 2
--> 3
--> 4
SELECT n FROM visit WHERE at < date '5000000-01-01';
--> [n int4]
--> 1
--> 2
--> 3
--> 4

-- Unique indexes whose global indexes have computed keys.
CREATE TABLE member (id int PRIMARY KEY, email text, nick text, is_gone bool, door int, slot int,
  seat int UNIQUE DEFERRABLE, pause interval UNIQUE, UNIQUE NULLS NOT DISTINCT (door, slot));
--> CREATE TABLE
CREATE UNIQUE INDEX member_email ON member (lower(email));
--> CREATE INDEX
CREATE UNIQUE INDEX member_nick ON member (nick) WHERE NOT is_gone;
--> CREATE INDEX
INSERT INTO member SELECT g, 'M' || g, 'n' || g / 2, g % 2 = 0, g, NULL, g, g * interval '1 day'
  FROM generate_series(1, 12) g;
--> INSERT 0 12
CREATE TABLE tag (owner_id int NOT NULL, weight numeric UNIQUE, label text UNIQUE);
--> CREATE TABLE
INSERT INTO tag SELECT g, g, 't' || g FROM generate_series(1, 12) g;
--> INSERT 0 12
SELECT id FROM member WHERE lower(email) = lower('M5');
--> [id int4]
--> 5
SELECT id FROM member WHERE nick = 'n2' AND NOT is_gone;
--> [id int4]
--> 5
SELECT id FROM member WHERE nick = 'n2';
--> [id int4]
--> 4
--> 5
SELECT id FROM member WHERE door = 3 AND slot IS NULL;
--> [id int4]
--> 3
INSERT INTO member (id, door, email) VALUES (20, 20, 'm5');
--> ERROR 23505: duplicate key value violates unique constraint "member_email"
INSERT INTO member (id, door) VALUES (21, 5);
--> ERROR 23505: duplicate key value violates unique constraint "member_door_slot_key"
INSERT INTO member (id, door, pause) VALUES (22, 22, '48 hours');
--> ERROR 23505: duplicate key value violates unique constraint "member_pause_key"
UPDATE member SET is_gone = false WHERE id = 4;
--> ERROR 23505: duplicate key value violates unique constraint "member_nick"
UPDATE member SET seat = 13 - seat;
--> UPDATE 12
UPDATE member SET seat = 1 WHERE id = 2;
--> ERROR 23505: duplicate key value violates unique constraint "member_seat_key"
INSERT INTO member (id, door, email) VALUES (23, 23, 'm1'), (24, 24, 'm2'), (25, 25, 'new')
  ON CONFLICT (lower(email)) DO UPDATE SET email = excluded.email RETURNING id, email;
--> [id int4 | email text]
--> 1 | m1
--> 2 | m2
--> 25 | new
--> INSERT 0 3
ALTER TABLE member RENAME email TO mail;
--> ALTER TABLE
DELETE FROM member WHERE lower(mail) = 'm5' RETURNING id;
--> [id int4]
--> 5
--> DELETE 1
INSERT INTO member (id, door, mail) VALUES (20, 5, 'm5');
--> INSERT 0 1
INSERT INTO tag VALUES (20, 3.00, 'new');
--> ERROR 23505: duplicate key value violates unique constraint "tag_weight_key"
UPDATE tag SET label = 't1' WHERE weight = 7.0;
--> ERROR 23505: duplicate key value violates unique constraint "tag_label_key"
DELETE FROM tag WHERE label = 't1' RETURNING owner_id;
--> [owner_id int4]
--> 1
--> DELETE 1
UPDATE tag SET label = 't1' WHERE weight = 7.0;
--> UPDATE 1
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
INSERT INTO member (id, door, mail) VALUES (30, 30, 'own');
--> INSERT 0 1
INSERT INTO member (id, door, mail) SELECT g, g, 'OWN' FROM generate_series(31, 39) g ON CONFLICT DO NOTHING;
--> ERROR 55000: ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters
UPDATE member SET seat = 1 WHERE id = 30;
--> ERROR 25P02: current transaction is aborted, commands ignored until end of transaction block
ROLLBACK;
--> ROLLBACK

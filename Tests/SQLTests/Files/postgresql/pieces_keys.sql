-- Unique indexes whose global indexes have computed keys.
CREATE TABLE member (id int PRIMARY KEY, email text, nick text, is_gone bool, door int, slot int,
  seat int UNIQUE DEFERRABLE, pause interval UNIQUE, UNIQUE NULLS NOT DISTINCT (door, slot));
CREATE UNIQUE INDEX member_email ON member (lower(email));
CREATE UNIQUE INDEX member_nick ON member (nick) WHERE NOT is_gone;
INSERT INTO member SELECT g, 'M' || g, 'n' || g / 2, g % 2 = 0, g, NULL, g, g * interval '1 day'
  FROM generate_series(1, 12) g;
CREATE TABLE tag (owner_id int NOT NULL, weight numeric UNIQUE, label text UNIQUE);
INSERT INTO tag SELECT g, g, 't' || g FROM generate_series(1, 12) g;
SELECT id FROM member WHERE lower(email) = lower('M5');
SELECT id FROM member WHERE nick = 'n2' AND NOT is_gone;
SELECT id FROM member WHERE nick = 'n2';
SELECT id FROM member WHERE door = 3 AND slot IS NULL;
INSERT INTO member (id, door, email) VALUES (20, 20, 'm5');
INSERT INTO member (id, door) VALUES (21, 5);
INSERT INTO member (id, door, pause) VALUES (22, 22, '48 hours');
UPDATE member SET is_gone = false WHERE id = 4;
UPDATE member SET seat = 13 - seat;
UPDATE member SET seat = 1 WHERE id = 2;
INSERT INTO member (id, door, email) VALUES (23, 23, 'm1'), (24, 24, 'm2'), (25, 25, 'new')
  ON CONFLICT (lower(email)) DO UPDATE SET email = excluded.email RETURNING id, email;
ALTER TABLE member RENAME email TO mail;
DELETE FROM member WHERE lower(mail) = 'm5' RETURNING id;
INSERT INTO member (id, door, mail) VALUES (20, 5, 'm5');
INSERT INTO tag VALUES (20, 3.00, 'new');
UPDATE tag SET label = 't1' WHERE weight = 7.0;
DELETE FROM tag WHERE label = 't1' RETURNING owner_id;
UPDATE tag SET label = 't1' WHERE weight = 7.0;
BEGIN ISOLATION LEVEL SERIALIZABLE;
INSERT INTO member (id, door, mail) VALUES (30, 30, 'own');
INSERT INTO member (id, door, mail) SELECT g, g, 'OWN' FROM generate_series(31, 39) g ON CONFLICT DO NOTHING;
UPDATE member SET seat = 1 WHERE id = 30;
ROLLBACK;

-- A written row replaces the snapshot's row with the same key, also in another piece. Children are split by their parents.
-- unpartitioned: it is referenced
CREATE TABLE cart (id int PRIMARY KEY);
--> OK
-- unpartitioned: a row that changes its partition is another row
CREATE TABLE line (id int PRIMARY KEY, cart int NOT NULL, amount int, FOREIGN KEY (cart) REFERENCES cart (id) ON DELETE CASCADE);
--> OK
-- unpartitioned: a row that changes its partition is another row
CREATE TABLE coupon (code varchar(9) NOT NULL UNIQUE, cart int NOT NULL, amount int,
  FOREIGN KEY (cart) REFERENCES cart (id) ON DELETE CASCADE);
--> OK
-- unpartitioned: a row that changes its partition is another row
CREATE TABLE visit (cart int NOT NULL, amount int, FOREIGN KEY (cart) REFERENCES cart (id) ON DELETE CASCADE);
--> OK
CREATE TABLE note (amount int);
--> OK
INSERT INTO cart VALUES (1), (2), (3), (4), (5), (6);
--> OK, 6 affected
INSERT INTO line SELECT id, id, 0 FROM cart;
--> OK, 6 affected
INSERT INTO coupon SELECT CONCAT('c', id), id, 0 FROM cart;
--> OK, 6 affected
INSERT INTO visit SELECT id, 0 FROM cart;
--> OK, 6 affected
INSERT INTO note SELECT id FROM cart;
--> OK, 6 affected
START TRANSACTION WITH CONSISTENT SNAPSHOT;
--> OK
-- session: b
UPDATE line SET cart = cart % 6 + 1;
--> OK, 6 affected
UPDATE coupon SET cart = cart % 6 + 1;
--> OK, 6 affected
UPDATE visit SET cart = cart % 6 + 1;
--> OK, 6 affected
DELETE FROM line WHERE id > 4;
--> OK, 2 affected
UPDATE note SET amount = amount + 10;
--> OK, 6 affected
DELETE FROM note;
--> OK, 6 affected
-- session: main
UPDATE line SET amount = 0;
--> OK
UPDATE line SET cart = 3 WHERE id = 2;
--> OK
SELECT GROUP_CONCAT(id, ':', cart, ':', amount ORDER BY id) AS items FROM line;
--> [items text]
--> 1:1:0,2:2:0,3:3:0,4:4:0,5:5:0,6:6:0
SAVEPOINT unchanged;
--> OK
UPDATE line SET amount = 1;
--> OK, 4 affected
INSERT INTO line VALUES (5, 2, 2), (6, 3, 2);
--> OK, 2 affected
SELECT GROUP_CONCAT(id, ':', cart, ':', amount ORDER BY id) AS items FROM line;
--> [items text]
--> 1:2:1,2:3:1,3:4:1,4:5:1,5:2:2,6:3:2
SELECT id FROM line WHERE cart = 2;
--> [id int]
--> 1
--> 5
DELETE FROM line;
--> OK, 6 affected
SELECT COUNT(*) AS n FROM line;
--> [n int]
--> 0
ROLLBACK TO unchanged;
--> OK
SELECT GROUP_CONCAT(id, ':', cart, ':', amount ORDER BY id) AS items FROM line;
--> [items text]
--> 1:1:0,2:2:0,3:3:0,4:4:0,5:5:0,6:6:0
UPDATE coupon SET amount = 1;
--> OK, 6 affected
SELECT GROUP_CONCAT(code, ':', cart, ':', amount ORDER BY code) AS items FROM coupon;
--> [items text]
--> c1:2:1,c2:3:1,c3:4:1,c4:5:1,c5:6:1,c6:1:1
-- A new row without a key replaces no deleted row.
INSERT INTO note VALUES (7), (8);
--> OK, 2 affected
SELECT GROUP_CONCAT(amount ORDER BY amount) AS amounts FROM note;
--> [amounts text]
--> 1,2,3,4,5,6,7,8
UPDATE visit SET amount = 1;
--> OK, 6 affected
SELECT COUNT(*) AS n FROM visit;
--> [n int]
--> 6
-- differs in pieces: a row without a key cannot be followed to another piece
--< ERROR 1213 40001: Deadlock found when trying to get lock; try restarting transaction (a row that this transaction has written was moved aft
COMMIT;
--> OK
-- A row without a key stays the same row when its unique value shifts.
-- unpartitioned: a row that changes its partition is another row
CREATE TABLE seat (cart int NOT NULL, place int UNIQUE, amount int, FOREIGN KEY (cart) REFERENCES cart (id) ON DELETE CASCADE);
--> OK
INSERT INTO seat SELECT id, id, 0 FROM cart ORDER BY id;
--> OK, 6 affected
START TRANSACTION WITH CONSISTENT SNAPSHOT;
--> OK
-- session: b
UPDATE seat SET place = place - 1 WHERE place < 5;
--> OK, 4 affected
-- session: main
UPDATE seat SET amount = 1 WHERE place < 2;
--> OK, 2 affected
SELECT GROUP_CONCAT(place, ':', amount ORDER BY place) AS items FROM seat;
--> [items text]
--> 0:1,1:1,3:0,4:0,5:0,6:0
COMMIT;
--> OK

-- Results that depend on the order of columns, or of the work on rows.
CREATE TABLE l (a int, b int, x int);
--> OK
CREATE TABLE r (y int, b int, a int);
--> OK
INSERT INTO l VALUES (1, 2, 3);
--> OK, 1 affected
INSERT INTO r VALUES (4, 2, 1);
--> OK, 1 affected
SELECT * FROM l JOIN r USING (b, a);
--> [a int | b int | x int | y int]
--> 1 | 2 | 3 | 4
SELECT * FROM l RIGHT JOIN r USING (a, b);
--> [b int | a int | y int | x int]
--> 2 | 1 | 4 | 3
SELECT * FROM l NATURAL RIGHT JOIN r;
--> [b int | a int | y int | x int]
--> 2 | 1 | 4 | 3
SELECT * FROM l RIGHT JOIN r ON x = y;
--> [a | b | x | y int | b int | a int]
--> NULL | NULL | NULL | 4 | 2 | 1
CREATE VIEW turned AS SELECT * FROM l RIGHT JOIN r USING (a, b);
--> OK
SELECT * FROM turned;
--> [b int | a int | y int | x int]
--> 2 | 1 | 4 | 3
ALTER TABLE r ADD z int;
--> OK
SELECT * FROM turned;
--> [b int | a int | y int | x int]
--> 2 | 1 | 4 | 3
-- unpartitioned: the series of RAND follows the scan
CREATE TABLE card (id int AUTO_INCREMENT PRIMARY KEY, u int UNIQUE, draw double);
--> OK
INSERT INTO card (u) VALUES (1), (2), (3), (4), (5), (6);
--> OK, 6 affected, id 1
SELECT id, rand(1), rand(id), rand(NULL), rand(-1), rand(1.6), rand('7'), rand(5000000000) FROM card;
--> [id int | rand(1) double | rand(id) double | rand(NULL) double | rand(-1) double | rand(1.6) double | rand('7') double | rand(5000000000) double]
--> 1 | 0.40540353712197724 | 0.40540353712197724 | 0.15522042769493574 | 0.9050373219931845 | 0.6555866465490187 | 0.9065021936842261 | 0.12542192183939918
--> 2 | 0.8716141803857071 | 0.6555866465490187 | 0.620881741513388 | 0.37014932126752037 | 0.12234661925802624 | 0.37600881361962185 | 0.1583005917801527
--> 3 | 0.1418603212962489 | 0.9057697559760601 | 0.6387474552157777 | 0.13563467109169314 | 0.64497318737672 | 0.16053751777907602 | 0.41523722411621106
--> 4 | 0.09445909605776807 | 0.15595286540310166 | 0.33109208227236947 | 0.5677254223895496 | 0.8578261098431667 | 0.6746611787701595 | 0.601284375974242
--> 5 | 0.04671454713373868 | 0.40613597483014313 | 0.7392180764481594 | 0.4317231294063135 | 0.354211017819318 | 0.8916933712472146 | 0.7607102382562219
--> 6 | 0.9501954782290342 | 0.6563190842571847 | 0.7028141661573334 | 0.45543941059656384 | 0.19757679030073508 | 0.43448335065923943 | 0.9996980940920283
SELECT id FROM card ORDER BY rand(7) LIMIT 3;
--> [id int]
--> 3
--> 2
--> 6
SELECT id FROM card ORDER BY rand(7) LIMIT 3, 3;
--> [id int]
--> 4
--> 5
--> 1
SELECT id FROM card WHERE rand(1 + 2) < 0.5;
--> [id int]
--> 2
--> 3
--> 6
SELECT id FROM card WHERE rand((SELECT 3)) < 0.5 ORDER BY id DESC;
--> [id int]
--> 5
--> 4
--> 1
SELECT sum(id * rand(1)) FROM card WHERE draw IS NULL;
--> [sum(id * rand(1)) double]
--> 8.88679485105611
UPDATE card SET draw = rand(2);
--> OK, 6 affected
SELECT id, draw FROM card;
--> [id int | draw double]
--> 1 | 0.6555866465490187
--> 2 | 0.12234661925802624
--> 3 | 0.64497318737672
--> 4 | 0.8578261098431667
--> 5 | 0.354211017819318
--> 6 | 0.19757679030073508
INSERT INTO l (a, b) SELECT id, floor(rand(5) * 100) FROM card;
--> OK, 6 affected
SELECT a, b FROM l;
--> [a int | b int]
--> 1 | 2
--> 1 | 40
--> 2 | 87
--> 3 | 15
--> 4 | 14
--> 5 | 27
--> 6 | 93
UPDATE card SET id = id + 100, u = least(u, 2) + 10;
--> ERROR 1062 23000: Duplicate entry '12' for key 'u'
INSERT INTO card (u) VALUES (7);
--> OK, 1 affected, id 103
SELECT id, u FROM card;
--> [id int | u int]
--> 1 | 1
--> 103 | 7
--> 2 | 2
--> 3 | 3
--> 4 | 4
--> 5 | 5
--> 6 | 6
CREATE TABLE filled (id int PRIMARY KEY, a int NOT NULL, e enum('x', 'y') NOT NULL);
--> OK
CREATE TRIGGER fill BEFORE INSERT ON filled FOR EACH ROW SET NEW.a = ifnull(NEW.a, 9), NEW.e = ifnull(NEW.e, 'y');
--> OK
INSERT INTO filled VALUES (1, 1, DEFAULT);
--> OK, 1 affected
INSERT INTO filled (id, a) SELECT 2, 1;
--> OK, 1 affected
SET sql_mode = '';
--> OK
INSERT INTO filled (id, a, e) VALUES (3, DEFAULT, DEFAULT), (4, 1, 'x'), (5, DEFAULT, DEFAULT);
--> OK, 3 affected
INSERT INTO filled SET id = 6, a = DEFAULT;
--> OK, 1 affected
INSERT INTO filled VALUES (7, DEFAULT, DEFAULT);
--> OK, 1 affected
SELECT * FROM filled;
--> [id int | a int | e text]
--> 1 | 1 | x
--> 2 | 1 | x
--> 3 | 9 | y
--> 4 | 1 | x
--> 5 | 9 | y
--> 6 | 9 | y
--> 7 | 0 | x

CREATE TABLE lap (id int PRIMARY KEY, team int, place int);
--> OK
INSERT INTO lap VALUES (1, 2, 0), (2, 1, 0), (3, 2, 0);
--> OK, 3 affected
-- Variables are read and assigned in the order of SET, whatever the order of the columns.
SET @team = 0, @place = 0;
--> OK
UPDATE lap SET place = (@place := if(@team = team, @place + 1, 1)), team = (@team := team) ORDER BY team, id;
--> OK, 3 affected
SELECT * FROM lap;
--> [id int | team int | place int]
--> 1 | 2 | 1
--> 2 | 1 | 1
--> 3 | 2 | 2
INSERT INTO lap VALUES (1, 0, 0) ON DUPLICATE KEY UPDATE place = (@place := 7), team = @place + 1;
--> OK, 2 affected
INSERT INTO lap (place, team, id) VALUES (@place := 20, @place + 1, 4);
--> OK, 1 affected
INSERT INTO lap SET place = (@place := 30), team = @place + 1, id = 5;
--> OK, 1 affected
INSERT INTO lap (place, team, id) VALUES (@place := 40, @place + 1, 6), (@place := 50, @place + 1, 7);
--> OK, 2 affected
INSERT INTO lap (place, team, id) SELECT @place := 60, @place + 1, 8;
--> OK, 1 affected
SELECT * FROM lap;
--> [id int | team int | place int]
--> 1 | 8 | 7
--> 2 | 1 | 1
--> 3 | 2 | 2
--> 4 | 21 | 20
--> 5 | 31 | 30
--> 6 | 41 | 40
--> 7 | 51 | 50
--> 8 | 61 | 60
UPDATE lap SET team = (@place := @place + 1), place = team ORDER BY id DESC;
--> OK, 8 affected
SELECT * FROM lap;
--> [id int | team int | place int]
--> 1 | 68 | 68
--> 2 | 67 | 67
--> 3 | 66 | 66
--> 4 | 65 | 65
--> 5 | 64 | 64
--> 6 | 63 | 63
--> 7 | 62 | 62
--> 8 | 61 | 61
UPDATE lap JOIN (SELECT 3 AS n) d ON id = n SET place = (@place := 90), team = @place + 1;
--> OK, 1 affected
SELECT * FROM lap WHERE id = 3;
--> [id int | team int | place int]
--> 3 | 91 | 90

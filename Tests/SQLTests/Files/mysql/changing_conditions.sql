-- A DETERMINISTIC function in WHERE reads the table that the statement changes.
CREATE TABLE job (id int PRIMARY KEY, state int, place int);
--> OK
INSERT INTO job VALUES (1, 0, 1), (2, 0, 2), (3, 0, 3), (4, 0, 4), (5, 0, 5), (6, 0, 6), (7, 0, 7), (8, 0, 8);
--> OK, 8 affected
CREATE FUNCTION next_job() RETURNS int DETERMINISTIC RETURN (SELECT min(id) FROM job WHERE state = 0);
--> OK
UPDATE job SET state = 1 WHERE id = next_job();
--> OK, 1 affected
UPDATE job SET state = next_job() WHERE id = next_job();
--> OK, 1 affected
DELETE FROM job WHERE id = next_job();
--> OK, 1 affected
UPDATE job SET state = 3 WHERE id BETWEEN 4 AND next_job();
--> OK, 1 affected
UPDATE job SET state = 4 WHERE place IN (0, next_job());
--> OK, 1 affected
SELECT * FROM job;
--> [id int | state int | place int]
--> 1 | 1 | 1
--> 2 | 2 | 2
--> 4 | 3 | 4
--> 5 | 4 | 5
--> 6 | 0 | 6
--> 7 | 0 | 7
--> 8 | 0 | 8
-- The function does not read the assigned column.
UPDATE job SET place = 0 WHERE place >= next_job() LIMIT 5;
--> OK, 3 affected
DELETE FROM job WHERE id IN (next_job(), next_job() + 1) LIMIT 5;
--> OK, 2 affected
SELECT * FROM job;
--> [id int | state int | place int]
--> 1 | 1 | 1
--> 2 | 2 | 2
--> 4 | 3 | 4
--> 5 | 4 | 5
--> 8 | 0 | 0

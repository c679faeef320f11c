-- A DETERMINISTIC function in WHERE reads the table that the statement changes.
CREATE TABLE job (id int PRIMARY KEY, state int, place int);
INSERT INTO job VALUES (1, 0, 1), (2, 0, 2), (3, 0, 3), (4, 0, 4), (5, 0, 5), (6, 0, 6), (7, 0, 7), (8, 0, 8);
CREATE FUNCTION next_job() RETURNS int DETERMINISTIC RETURN (SELECT min(id) FROM job WHERE state = 0);
UPDATE job SET state = 1 WHERE id = next_job();
UPDATE job SET state = next_job() WHERE id = next_job();
DELETE FROM job WHERE id = next_job();
UPDATE job SET state = 3 WHERE id BETWEEN 4 AND next_job();
UPDATE job SET state = 4 WHERE place IN (0, next_job());
SELECT * FROM job;
-- The function does not read the assigned column.
UPDATE job SET place = 0 WHERE place >= next_job() LIMIT 5;
DELETE FROM job WHERE id IN (next_job(), next_job() + 1) LIMIT 5;
SELECT * FROM job;

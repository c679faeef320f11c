-- Users, GRANT and REVOKE, as a second session meets them.
CREATE TABLE note (id int PRIMARY KEY, body text, secret text);
--> OK
INSERT INTO note VALUES (1, 'open', 'hidden');
--> OK, 1 affected
CREATE USER ann IDENTIFIED BY 'abc';
--> OK
CREATE USER ann IDENTIFIED BY 'abc';
--> ERROR 1396 HY000: Operation CREATE USER failed for 'ann'@'%'
GRANT SELECT (id, body), INSERT ON note TO ann;
--> OK
-- session: ann as ann
SELECT id, body FROM note;
--> [id int | body text]
--> 1 | open
INSERT INTO note VALUES (2, 'new', NULL);
--> OK, 1 affected
UPDATE note SET body = 'changed';
--> ERROR 1142 42000: UPDATE command denied to user 'ann'@'localhost' for table `compat`.`note`
DROP TABLE note;
--> ERROR 1142 42000: DROP command denied to user 'ann'@'localhost' for table `compat`.`note`
GRANT DELETE ON note TO ann;
--> ERROR 1142 42000: DELETE, GRANT command denied to user 'ann'@'localhost' for table `compat`.`note`
-- session: main
REVOKE INSERT ON note FROM ann;
--> OK
GRANT DELETE ON note TO ann;
--> OK
-- session: ann as ann
INSERT INTO note VALUES (3, 'new', NULL);
--> ERROR 1142 42000: INSERT command denied to user 'ann'@'localhost' for table `compat`.`note`
DELETE FROM note WHERE id = 2;
--> OK, 1 affected
-- session: main
SELECT GET_LOCK('report', 0), IS_FREE_LOCK('report');
--> [GET_LOCK('report', 0) int | IS_FREE_LOCK('report') int]
--> 1 | 0
-- session: ann as ann
SELECT GET_LOCK('report', 0), RELEASE_LOCK('report');
--> [GET_LOCK('report', 0) int | RELEASE_LOCK('report') int]
--> 0 | 0
-- session: main
SELECT RELEASE_LOCK('report');
--> [RELEASE_LOCK('report') int]
--> 1
DROP USER ann;
--> OK
DROP USER ann;
--> ERROR 1396 HY000: Operation DROP USER failed for 'ann'@'%'

PREPARE above (int) AS SELECT n FROM generate_series(1, 5) n WHERE n > $1 ORDER BY n;
--> PREPARE
CREATE TABLE note (id int PRIMARY KEY);
--> CREATE TABLE
PREPARE adding AS INSERT INTO note VALUES (1);
--> PREPARE
CREATE FUNCTION second_of(statement text) RETURNS int LANGUAGE plpgsql AS $$
  DECLARE c refcursor; n int;
  BEGIN OPEN c FOR EXECUTE statement; FETCH c INTO n; FETCH c INTO n; CLOSE c; RETURN n; END $$;
--> CREATE FUNCTION
SELECT second_of('EXECUTE above (1 + 1)');
--> [second_of int4]
--> 4
SELECT second_of('EXECUTE adding');
--> ERROR 42P11: cannot open EXECUTE query as cursor
SELECT second_of('EXECUTE absent');
--> ERROR 42P11: cannot open EXECUTE query as cursor

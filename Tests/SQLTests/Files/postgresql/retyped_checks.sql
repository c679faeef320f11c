-- The constants of IN keep their type when the column gets another one.
CREATE TABLE pause (id int PRIMARY KEY, span interval CHECK (span NOT IN ('1 hour', '1 day')), taken date CHECK (taken NOT IN ('2020-01-01')));
--> CREATE TABLE
ALTER TABLE pause ALTER span TYPE varchar(80);
--> ERROR 42883: operator does not exist: character varying <> interval
ALTER TABLE pause ALTER taken TYPE text;
--> ERROR 42883: operator does not exist: text <> date
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'pause'::regclass AND contype = 'c';
--> [pg_get_constraintdef text]
--> CHECK ((span <> ALL (ARRAY['01:00:00'::interval, '1 day'::interval])))
--> CHECK ((taken <> '2020-01-01'::date))

-- The constants of IN keep their type when the column gets another one.
CREATE TABLE pause (id int PRIMARY KEY, span interval CHECK (span NOT IN ('1 hour', '1 day')), taken date CHECK (taken NOT IN ('2020-01-01')));
ALTER TABLE pause ALTER span TYPE varchar(80);
ALTER TABLE pause ALTER taken TYPE text;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'pause'::regclass AND contype = 'c';

-- to_date and to_timestamp with texts that do not fit their templates.
SELECT to_date('19995', 'YYYYMMDD');
--> ERROR 22007: source string too short for "MM" formatting field
SELECT to_date('1999x501', 'YYYYMMDD');
--> ERROR 22007: invalid value "x5" for "MM"
SELECT to_date('1999051', 'YYYYMMDD'), to_date('1999-5-1', 'YYYY-MM-DD');
--> [to_date date | to_date date]
--> 1999-05-01 | 1999-05-01
SELECT to_date('1999 03 04', 'YYYY MM MM');
--> ERROR 22007: conflicting values for "MM" field in formatting string
SELECT to_date('1999 10 03', 'IYYY IW MM');
--> ERROR 22007: invalid combination of date conventions
SELECT to_timestamp('1999-05-01 23:59:60', 'YYYY-MM-DD HH24:MI:SS');
--> ERROR 22008: date/time field value out of range: "1999-05-01 23:59:60"
SELECT to_timestamp('1999-05-01 24:00', 'YYYY-MM-DD HH24:MI');
--> ERROR 22008: date/time field value out of range: "1999-05-01 24:00"
SELECT to_timestamp('1999-05-01 12:30', 'YYYY-MM-DD HH:MI');
--> [to_timestamp timestamptz]
--> 1999-05-01 00:30:00+02
SELECT to_timestamp('1999-05-01 10:00:01.1234', 'YYYY-MM-DD HH24:MI:SS.MS');
--> ERROR 22008: date/time field value out of range: "1999-05-01 10:00:01.1234"
SELECT to_timestamp('1999-05-01 10:00:01.12', 'YYYY-MM-DD HH24:MI:SS.MS');
--> [to_timestamp timestamptz]
--> 1999-05-01 10:00:01.12+02
SELECT to_timestamp('1999-05-01 10:00:01.1234567', 'YYYY-MM-DD HH24:MI:SS.US');
--> ERROR 22008: date/time field value out of range: "1999-05-01 10:00:01.1234567"
SELECT to_timestamp('1999-05-01 10:00:01.123456', 'YYYY-MM-DD HH24:MI:SS.FF' || n) FROM generate_series(1, 6) n ORDER BY n;
--> [to_timestamp timestamptz]
--> 1999-05-01 10:00:01.1+02
--> 1999-05-01 10:00:01.12+02
--> 1999-05-01 10:00:01.123+02
--> 1999-05-01 10:00:01.1235+02
--> 1999-05-01 10:00:01.12346+02
--> 1999-05-01 10:00:01.123456+02
SELECT to_timestamp('1999-05-01 23:59:59.96', 'YYYY-MM-DD HH24:MI:SS.FF1');
--> [to_timestamp timestamptz]
--> 1999-05-02 00:00:00+02
SELECT to_timestamp('1999-05-01 10:00 +16', 'YYYY-MM-DD HH24:MI TZH');
--> ERROR 22009: time zone displacement out of range: "1999-05-01 10:00 +16"

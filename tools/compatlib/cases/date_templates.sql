-- to_date and to_timestamp with texts that do not fit their templates.
SELECT to_date('19995', 'YYYYMMDD');
SELECT to_date('1999x501', 'YYYYMMDD');
SELECT to_date('1999051', 'YYYYMMDD'), to_date('1999-5-1', 'YYYY-MM-DD');
SELECT to_date('1999 03 04', 'YYYY MM MM');
SELECT to_date('1999 10 03', 'IYYY IW MM');
SELECT to_timestamp('1999-05-01 23:59:60', 'YYYY-MM-DD HH24:MI:SS');
SELECT to_timestamp('1999-05-01 24:00', 'YYYY-MM-DD HH24:MI');
SELECT to_timestamp('1999-05-01 12:30', 'YYYY-MM-DD HH:MI');
SELECT to_timestamp('1999-05-01 10:00:01.1234', 'YYYY-MM-DD HH24:MI:SS.MS');
SELECT to_timestamp('1999-05-01 10:00:01.12', 'YYYY-MM-DD HH24:MI:SS.MS');
SELECT to_timestamp('1999-05-01 10:00:01.1234567', 'YYYY-MM-DD HH24:MI:SS.US');
SELECT to_timestamp('1999-05-01 10:00:01.123456', 'YYYY-MM-DD HH24:MI:SS.FF' || n) FROM generate_series(1, 6) n ORDER BY n;
SELECT to_timestamp('1999-05-01 23:59:59.96', 'YYYY-MM-DD HH24:MI:SS.FF1');
SELECT to_timestamp('1999-05-01 10:00 +16', 'YYYY-MM-DD HH24:MI TZH');

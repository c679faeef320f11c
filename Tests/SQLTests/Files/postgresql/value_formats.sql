-- Settings change how values are written and read. A plan of another session must not bring its settings along.
select date '2025-12-31', timestamp '2025-12-31 12:30:00';
--> [date date | timestamp timestamp]
--> 2025-12-31 | 2025-12-31 12:30:00
select date '31/12/2025', '01/02/2025'::date;
--> ERROR 22008: date/time field value out of range: "31/12/2025"
select '31.12.2025'::date;
--> ERROR 22008: date/time field value out of range: "31.12.2025"
select interval '1 day 02:03:04';
--> [interval interval]
--> 1 day 02:03:04
select interval '1-2';
--> [interval interval]
--> 1 year 2 mons
select '\x6100'::bytea;
--> [bytea bytea]
--> \x6100
select 0.1::float8 + 0.2::float8;
--> [?column? float8]
--> 0.30000000000000004
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 14:00:00+02
-- session: other
set datestyle = 'German';
--> SET
select date '2025-12-31', timestamp '2025-12-31 12:30:00';
--> [date date | timestamp timestamp]
--> 31.12.2025 | 31.12.2025 12:30:00
reset all;
--> RESET
set datestyle = 'SQL, DMY';
--> SET
select date '31/12/2025', '01/02/2025'::date;
--> [date date | date date]
--> 31/12/2025 | 01/02/2025
reset all;
--> RESET
set datestyle = 'ISO, DMY';
--> SET
select '31.12.2025'::date;
--> [date date]
--> 2025-12-31
reset all;
--> RESET
set intervalstyle = 'iso_8601';
--> SET
select interval '1 day 02:03:04';
--> [interval interval]
--> P1DT2H3M4S
reset all;
--> RESET
set intervalstyle = 'sql_standard';
--> SET
select interval '1-2';
--> [interval interval]
--> 1-2
reset all;
--> RESET
set bytea_output = 'escape';
--> SET
select '\x6100'::bytea;
--> [bytea bytea]
--> a\000
reset all;
--> RESET
set extra_float_digits = 0;
--> SET
select 0.1::float8 + 0.2::float8;
--> [?column? float8]
--> 0.3
reset all;
--> RESET
set time zone 'europe/berlin';
--> SET
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 14:00:00+02
reset all;
--> RESET
set time zone -7;
--> SET
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 05:00:00-07
reset all;
--> RESET
set time zone interval '+05:30' hour to minute;
--> SET
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 17:30:00+05:30
reset all;
--> RESET

-- Command tags repeat what was said.
reset work_mem;
--> RESET
set work_mem to default;
--> SET
reset all;
--> RESET
start transaction;
--> START TRANSACTION
rollback;
--> ROLLBACK
begin work;
--> BEGIN
start transaction;
--> START TRANSACTION
rollback;
--> ROLLBACK
start transaction read only;
--> START TRANSACTION
end;
--> COMMIT

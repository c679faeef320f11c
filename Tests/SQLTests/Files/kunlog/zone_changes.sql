-- A statement may change the time zone unless it also converts times.
SELECT set_config('timezone', 'Asia/Tokyo', false);
--> [set_config text]
--> Asia/Tokyo
SELECT set_config('timezone', 'UTC', false), to_timestamp(0)::text;
--> ERROR 0A000: changing "timezone" is not supported while a condition of a running statement or cursor reads it

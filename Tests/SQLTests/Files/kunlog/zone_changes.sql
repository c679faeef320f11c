-- A statement may change the time zone unless it also converts times.
SELECT set_config('timezone', 'Asia/Tokyo', false);
SELECT set_config('timezone', 'UTC', false), to_timestamp(0)::text;

-- The timestamp becomes a date, instead of each date a timestamp.
SELECT id FROM book WHERE sold > timestamp '2026-01-01 12:00';

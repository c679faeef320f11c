-- Under LIMIT, each part of the join reads its tables in pages.
SELECT s.id, b.id FROM shelf s FULL JOIN book b ON b.id = s.id LIMIT 5;

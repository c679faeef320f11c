-- Each aggregate becomes the first row of an index.
SELECT min(author), max(id) FROM shelf;

-- Only the rows of the first keys are numbered.
SELECT DISTINCT ON (author) author, pages FROM book ORDER BY author, pages LIMIT 5;

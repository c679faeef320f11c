-- Joins that need one piece of each table. Statements that differ only in their literals share a plan and its fragments.
CREATE TABLE purchase (id int PRIMARY KEY, buyer text);
--> CREATE TABLE
CREATE TABLE line (purchase_id int REFERENCES purchase, place int, item text, PRIMARY KEY (purchase_id, place));
--> CREATE TABLE
INSERT INTO purchase SELECT g, 'buyer ' || g FROM generate_series(1, 6) g;
--> INSERT 0 6
INSERT INTO line SELECT p, l, p || '/' || l FROM generate_series(1, 5) p, generate_series(1, 2) l;
--> INSERT 0 10
SELECT buyer, item FROM purchase LEFT JOIN line ON purchase_id = id WHERE id = 1 ORDER BY place DESC;
--> [buyer text | item text]
--> buyer 1 | 1/2
--> buyer 1 | 1/1
SELECT buyer, item FROM purchase LEFT JOIN line ON purchase_id = id WHERE id = 2 ORDER BY place DESC;
--> [buyer text | item text]
--> buyer 2 | 2/2
--> buyer 2 | 2/1
SELECT buyer, item FROM purchase LEFT JOIN line ON purchase_id = id WHERE id = 3 ORDER BY place DESC;
--> [buyer text | item text]
--> buyer 3 | 3/2
--> buyer 3 | 3/1
SELECT buyer, item FROM purchase LEFT JOIN line ON purchase_id = id WHERE id = 4 ORDER BY place DESC;
--> [buyer text | item text]
--> buyer 4 | 4/2
--> buyer 4 | 4/1
SELECT buyer, item FROM purchase LEFT JOIN line ON purchase_id = id WHERE id = 6 ORDER BY place DESC;
--> [buyer text | item text]
--> buyer 6 | NULL
SELECT buyer, item FROM purchase, line WHERE id = 1 AND purchase_id = 1 ORDER BY place;
--> [buyer text | item text]
--> buyer 1 | 1/1
--> buyer 1 | 1/2
SELECT buyer, item FROM purchase, line WHERE id = 1 AND purchase_id = 2 ORDER BY place;
--> [buyer text | item text]
--> buyer 1 | 2/1
--> buyer 1 | 2/2
SELECT buyer, item FROM purchase, line WHERE id = 1 AND purchase_id = 3 ORDER BY place;
--> [buyer text | item text]
--> buyer 1 | 3/1
--> buyer 1 | 3/2
SELECT buyer, item FROM purchase, line WHERE id = 2 AND purchase_id = 1 ORDER BY place;
--> [buyer text | item text]
--> buyer 2 | 1/1
--> buyer 2 | 1/2
SELECT buyer, item FROM purchase, line WHERE id = 2 AND purchase_id = 2 ORDER BY place;
--> [buyer text | item text]
--> buyer 2 | 2/1
--> buyer 2 | 2/2
-- A long result also comes without its sort key.
SELECT repeat(item, 400000) FROM purchase JOIN line ON purchase_id = id WHERE id = 5 ORDER BY place DESC;
--> [repeat text]
--> (1200000 bytes, SHA-256 ced73fae39dd5989)
--> (1200000 bytes, SHA-256 4b08560c70a5e369)

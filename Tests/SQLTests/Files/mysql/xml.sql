-- EXTRACTVALUE and UPDATEXML.
CREATE TABLE shelf (id int PRIMARY KEY, doc text, first varchar(20) AS (extractvalue(doc, '/shelf/book[1]')) STORED);
--> OK
INSERT INTO shelf (id, doc) VALUES
  (1, '<?xml version="1.0"?><shelf room="east"><book year="1851">Whale<price>12.5</price></book><book year="1922">Dublin<price>7</price></book></shelf>'),
  (2, '<shelf><!-- none --><book><![CDATA[<Été>]]>&amp;</book><lamp/></shelf>'), (3, NULL), (4, '');
--> OK, 4 affected
SELECT id, first, extractvalue(doc, '//book') a, extractvalue(doc, '//@*') b, extractvalue(doc, 'count(//book)') c FROM shelf;
--> [id int | first text | a text | b text | c text]
--> 1 | Whale | Whale Dublin | east 1851 1922 | 2
--> 2 | <Été> &amp; | <Été> &amp; | "" | 1
--> 3 | NULL | NULL | NULL | NULL
--> 4 | "" | "" | "" | 0
SELECT id FROM shelf WHERE extractvalue(doc, '/shelf/@room') = 'EAST';
--> [id int]
--> 1
SELECT extractvalue(doc, '//book[price > 10]/@year') a, extractvalue(doc, '//book[last()]/text()') b,
  extractvalue(doc, '//price[. = 7]/ancestor::*[2]/@room') c, extractvalue(doc, '//price | //@room') d,
  extractvalue(doc, '//book[contains(., "Wh") and not(@lent) or contains(., "DU")]') e, extractvalue(doc COLLATE utf8mb4_bin, '//book[. = "whale"]') f,
  extractvalue(doc, 'sum(//price) * 2') g, extractvalue(doc, 'substring(concat(//@room, 7 div 2), 3)') h,
  extractvalue(doc, '/shelf[book]/@room') i FROM shelf WHERE id = 1;
--> [a text | b text | c text | d text | e text | f text | g text | h text | i text]
--> 1851 | Dublin | east | east 12.5 7 | Whale | "" | 39 | st3 | ""
UPDATE shelf SET doc = updatexml(doc, '//book', '<book>Only</book>');
--> OK, 1 affected
SELECT id, first, updatexml(doc, '/shelf/@room', 'floor="2"') a FROM shelf;
--> [id int | first text | a text]
--> 1 | Whale | <?xml version="1.0"?><shelf floor="2"><book year="1851">Whale<price>12.5</price></book><book year="1922">Dublin<price>7</price></book></shelf>
--> 2 | Only | <shelf><!-- none --><book>Only</book><lamp/></shelf>
--> 3 | NULL | NULL
--> 4 | "" | ""
SELECT extractvalue('<p>', '/p') a, extractvalue('<p></q>', '/p') b, updatexml('<p/>', '1 + 1', '') c;
--> [a | b | c]
--> NULL | NULL | NULL
SELECT extractvalue('<p/>', '/p[');
--> ERROR 1105 HY000: XPATH syntax error: ''
SELECT extractvalue('<p/>', '/p[q = r]');
--> ERROR 1105 HY000: XPATH error: comparison of two nodesets is not supported: '= r]'
SELECT extractvalue('<p/>');
--> ERROR 1582 42000: Incorrect parameter count in the call to native function 'extractvalue'

-- Variables.
SET @place = 2;
--> OK
SELECT extractvalue(doc, '//book[$@place]') a, extractvalue(doc, '"$5"') b FROM shelf WHERE id = 1;
--> [a text | b text]
--> Dublin | $5
SET @place = 1;
--> OK
SELECT extractvalue(doc, '//book[$@place]') a, extractvalue(doc, '"$5"') b FROM shelf WHERE id = 1;
--> [a text | b text]
--> Whale | $5
CREATE FUNCTION title(doc text, wanted int) RETURNS text RETURN extractvalue(doc, '//book[@year = $wanted]');
--> OK
SELECT title(doc, 1922) a FROM shelf WHERE id = 1;
--> [a text]
--> Dublin
SELECT extractvalue('<p/>', '/p[$missing]');
--> ERROR 1105 HY000: Unknown XPATH variable at: '$missing]'

-- Limits.
SELECT extractvalue(concat(repeat('<p>', 254), 'x', repeat('</p>', 254)), '//p') a,
  extractvalue(concat(repeat('<p>', 255), 'x', repeat('</p>', 255)), '//p') b;
--> [a text | b]
--> x | NULL
SELECT extractvalue('', concat(repeat('(', 33), 1, repeat(')', 33))) a;
--> [a text]
--> 1
-- differs: a path has at most 32 levels
--< ERROR 1436 HY000: An XPath expression can have at most 1000 parts and 32 levels of nesting
SELECT extractvalue('<p/><q>x</q>', '/p/following-sibling::q') a;
--> [a text]
--> ""
-- differs: MariaDB takes the axes that it lacks for the axis of children
--< ERROR 1235 42000: The XPath axis 'following-sibling' is not supported
-- An integer is read without a sign, and then used with one.
SELECT extractvalue('<a/>', '18446744073709551615') a, extractvalue('<a/>', '99999999999999999999999') b,
  extractvalue('<a/>', '-9223372036854775809') c;
--> [a text | b text | c text]
--> -1 | -1 | 9223372036854775807
SELECT extractvalue('<a/>', '-9223372036854775808');
--> ERROR 1690 22003: BIGINT value is out of range in '--9223372036854775808'

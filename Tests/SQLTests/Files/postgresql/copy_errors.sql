-- COPY reports a refused row before a later malformed one, but checks keys last.
CREATE TABLE note (id int PRIMARY KEY CHECK (id > 0), words tsvector);
COPY note FROM STDIN;
\N	dog
2	a:0
\.
COPY note FROM STDIN;
0	dog
2
\.
COPY note FROM STDIN;
1	dog
1	dog
2	a:0
\.
COPY note FROM STDIN;
1	dog
x	dog
0	dog
\.
SELECT count(*) FROM note;

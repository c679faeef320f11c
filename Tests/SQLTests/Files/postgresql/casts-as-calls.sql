-- NetBox orders its addresses like this.
CREATE TABLE host (id int PRIMARY KEY, address inet, port varchar(5));
--> CREATE TABLE
INSERT INTO host VALUES (1, '10.0.0.10/8', '80'), (2, '10.0.0.9/24', '443');
--> INSERT 0 2
SELECT id, inet(host(address)), int4(port), text(id), date('2024-01-0' || id) FROM host ORDER BY INET(HOST(address));
--> [id int4 | inet inet | int4 int4 | text text | date date]
--> 2 | 10.0.0.9 | 443 | 2 | 2024-01-02
--> 1 | 10.0.0.10 | 80 | 1 | 2024-01-01
SELECT int4(host(address)) FROM host;
--> ERROR 22P02: invalid input syntax for type integer: "10.0.0.10"
SELECT text(host) FROM host;
--> ERROR 42883: function text(host) does not exist

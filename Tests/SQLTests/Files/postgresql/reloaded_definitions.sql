-- Definitions as a dump writes them.
-- A default that does not fit is an error only when it is used.
CREATE TABLE narrow (level numeric(2) DEFAULT 1000, code varchar(2) DEFAULT 'abc', small smallint DEFAULT 100000);
INSERT INTO narrow VALUES (1, 'a', 1);
INSERT INTO narrow (code, small) VALUES ('a', 1);
INSERT INTO narrow (level, small) VALUES (1, 1);
INSERT INTO narrow (level, code) VALUES (1, 'a');
ALTER TABLE narrow ADD other varchar(2) DEFAULT 'abc';
ALTER TABLE narrow ALTER level SET DEFAULT 'x';
-- A serial column is a default and an owned sequence.
CREATE TABLE ticket (id int NOT NULL);
CREATE SEQUENCE ticket_id_seq;
ALTER SEQUENCE ticket_id_seq OWNED BY ticket.id;
SELECT pg_get_serial_sequence('ticket', 'id');
ALTER TABLE ticket ALTER id SET DEFAULT nextval('public.ticket_id_seq'::regclass);
ALTER SEQUENCE ticket_id_seq RENAME TO numbers;
INSERT INTO ticket DEFAULT VALUES RETURNING id;
ALTER SEQUENCE numbers OWNED BY NONE;
SELECT pg_get_serial_sequence('ticket', 'id');

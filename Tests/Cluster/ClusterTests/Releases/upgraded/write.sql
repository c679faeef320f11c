-- Written by release 11a5c3b after the upgrade to feature level 29, with write.mysql.
insert into routines values (3, 'd or88', -2147483648);
create unique index routines_computed on routines (label(s, n, id / 100 + 1));
create unique index routines_later on routines (search(s));
insert into routines values (4, 'e or99', -2147483648);
insert into builtins values (3, 'd or88', 2);
-- The first of these indexes would be the same in a former routine, and the second would not.
create table newer (id int primary key, s text, n int);
create unique index newer_search on newer ((websearch_to_tsquery('simple', s)::text));
create unique index newer_both on newer ((websearch_to_tsquery('simple', s)::text || right(s, n)));
insert into newer values (1, 'a or77', -2147483648);
create function newer_label(text, int, int) returns text language plpgsql immutable as
  $$begin return websearch_to_tsquery('simple', $1)::text || '/' || right($1, $2) || '/' || to_char($3, '9th'); end$$;
-- A routine that had bigint for xid8 keeps it when it is replaced.
create or replace function transaction_of(xid8) returns xid8 language sql as 'select $1';
insert into oids select n::oid from (values (-2)) v (n);
insert into spans values ('[1.00,2)');
insert into ruled (v) values (0), (0);
\c letters
insert into words (id, s, c) values (2, 'ÖB3B4', 'bAa');
\c ascii
insert into pages values (2, 'ÄPFEL und Öl');

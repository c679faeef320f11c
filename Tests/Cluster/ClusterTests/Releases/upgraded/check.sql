\set VERBOSITY terse
\pset tuples_only
create function pg_temp.attempt(statement text) returns text language plpgsql as
  $$begin execute statement; return 'done'; exception when others then return sqlstate; end$$;
select label('a or77', -2147483648), label('a or77', -2147483648, 1), newer_label('a or77', -2147483648, 1);
select websearch_to_tsquery('simple', 'a or77'), right('a or77', -2147483648);
insert into routines values (5, 'f or55', -2147483648);
select id, g from routines order by id;
select id, (select array_agg(id) from routines where label(s, n) = label(r.s, r.n)),
  (select array_agg(id order by id) from routines where cut(s, n) = cut(r.s, r.n)) from routines r order by id;
select id from routines where label(s, n, id / 100 + 1) = label('a or77', -2147483648, 1);
select id from routines where label(s, n, id / 100 + 1) = label('e or99', -2147483648, 1);
select id from routines where search(s) = search('d or88');
select id from routines where cut(s, n) = cut('d or88', -2147483648) order by id;
select pg_temp.attempt(format('insert into routines values (9, %L, %s)', s, n)) from routines order by id;
select pg_temp.attempt($$insert into routines values (9, 'a or 77', 1)$$);
insert into routines values (9, 'd or88', -2147483648) on conflict (label(s, n)) do update set id = 30 returning id, g;
alter table routines rename s to t;
select pg_temp.attempt(format('insert into routines values (10, %L, %s)', t, n)) from routines order by id;

select id from builtins where right(s, n) = right('a or77', -2147483648);
select id from builtins where websearch_to_tsquery('simple', s)::text = websearch_to_tsquery('simple', 'd or88')::text;
insert into builtins values (9, 'a or 77', 3) on conflict ((websearch_to_tsquery('simple', s)::text)) do nothing returning id;
alter table builtins rename s to t;
select pg_temp.attempt($$insert into builtins values (10, 'd or 88', 4)$$);
select pg_temp.attempt($$insert into builtins values (11, 'refused', -2147483648)$$);
select id from builtins order by id;

select id from newer where websearch_to_tsquery('simple', s)::text = websearch_to_tsquery('simple', 'a or77')::text;
insert into newer values (2, 'a or77', 1) on conflict ((websearch_to_tsquery('simple', s)::text)) do update set id = 3 returning id;
alter table newer rename s to t;
select pg_temp.attempt($$insert into newer values (4, 'a or77', 2)$$), pg_temp.attempt($$insert into newer values (5, 'a or 77', 2)$$);

select pg_get_function_arguments('transaction_of'::regproc), transaction_of('7'::xid8);
drop function transaction_of(xid8);
select pg_temp.attempt(format('insert into oids select n::oid from (values (%s)) v (n)', n)) from generate_series(-3, -1) n;
select o from oids order by o;
select pg_temp.attempt($$insert into spans values ('[1.00,2)')$$), pg_temp.attempt($$insert into spans values ('[1.000,2)')$$);
insert into ruled (v) values (0), (0);
select n from total;

insert into shop.older (id, name, code, doc) values (3, 'é', 'b', '{"a": 1.50e1}');
insert into shop.newer (id, name, doc) values (2, 'é', '{"a": 1.50e1}');
select id, bytes, picked from shop.older order by id;
select id, bytes, picked from shop.newer order by id;
select id from shop.older where bytes = (select bytes from shop.newer where id = 2) order by id;

\c letters
insert into words (id, s, c) values (3, 'ÜB5B6', 'cAa');
select id, g, r, m from words order by id;
select id from words where lower(s) = lower('ÖB3B4' collate "C");
select id from words where replace(c, 'a', '-') = replace('bAa'::citext, 'a', '-');
insert into words (id, s) values (4, 'äb1b2'), (5, 'öb3b4') on conflict (lower(s)) do nothing returning id;

\c ascii
insert into pages values (3, 'ÄPFEL');
select id, words from pages where words @@ to_tsquery('simple', 'ÄPFEL') order by id;

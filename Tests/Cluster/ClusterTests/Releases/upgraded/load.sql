-- Written at feature level 17, with load.mysql.
-- This database uses no letter case, so only its routines and single indexes keep former functions.
-- `cut` gives other results in new routines than in former ones. `search` gives other results in former routines than at level 17.
create function cut(text, int) returns text language sql immutable as 'select right($1, $2)';
create function search(text) returns text language sql immutable as $$select websearch_to_tsquery('simple', $1)::text$$;
create function label(text, int) returns text language sql immutable as $$select search($1) || '/' || cut($1, $2)$$;
-- It is listed with the function of the same name, and indexed after the upgrade.
create function label(text, int, int) returns text language plpgsql immutable as
  $$begin return websearch_to_tsquery('simple', $1)::text || '/' || right($1, $2) || '/' || to_char($3, '9th'); end$$;
create table routines (id int primary key, s text, n int, g text generated always as (label(s, n)) stored);
create unique index routines_label on routines (label(s, n));
create index routines_cut on routines (cut(s, n));
insert into routines values (1, 'a or77', -2147483648), (2, 'b c', 1);
create table builtins (id int primary key, s text, n int, check (right(s, n) <> 'refused'));
create unique index builtins_search on builtins ((websearch_to_tsquery('simple', s)::text));
create unique index builtins_right on builtins (right(s, n));
insert into builtins values (1, 'a or77', -2147483648), (2, 'b c', 1);
create function transaction_of(xid8) returns xid8 language sql as 'select $1';
create table oids (o oid primary key);
insert into oids select n::oid from (values (-1), (1)) v (n);
create table spans (r numrange unique);
insert into spans values ('[1.0,2)');
create table ruled (id serial, v int);
create table total as select 0 as n;
create rule added as on insert to ruled do update total set n = n + new.id;
insert into ruled (v) values (0), (0);

create database letters;
\c letters
create extension citext;
create table words (id int primary key, s text collate "C", g text generated always as (lower(s)) stored, c citext,
  r text generated always as (replace(c, 'a', '-')) stored, m text generated always as (substring(s similar '%#"B_#"%' escape '#')) stored);
create unique index words_lower on words (lower(s));
create index words_replace on words (replace(c, 'a', '-'));
insert into words (id, s, c) values (1, 'ÄB1B2', 'Aa');

\c postgres
create database ascii locale 'C' template template0;
\c ascii
create table pages (id int primary key, body text, words tsvector generated always as (to_tsvector('simple', body)) stored);
create index on pages using gin (words);
insert into pages values (1, 'ÄPFEL und Birnen');

-- Something of everything that a dump must carry.
CREATE ROLE shop_owner CREATEDB;
CREATE ROLE shop_staff;
CREATE USER shop_clerk PASSWORD 'clerk' VALID UNTIL '2099-01-01 00:00:00+00' CONNECTION LIMIT 5 IN ROLE shop_staff;
CREATE USER shop_gate NOINHERIT PASSWORD 'gate' IN ROLE shop_staff;
CREATE USER shop_dumper BYPASSRLS PASSWORD 'dumper' IN ROLE pg_read_all_data, pg_monitor;
CREATE ROLE shop_head;
GRANT shop_staff TO shop_head WITH ADMIN OPTION;
ALTER ROLE shop_clerk SET statement_timeout = '30s';
CREATE SCHEMA sales AUTHORIZATION shop_owner;
SET ROLE shop_owner;
SET search_path = sales;
GRANT USAGE ON SCHEMA sales TO shop_staff;
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
ALTER DEFAULT PRIVILEGES IN SCHEMA sales GRANT USAGE ON SEQUENCES TO shop_staff;
CREATE TYPE state AS ENUM ('open', 'it''s paid');
CREATE DOMAIN cents AS int NOT NULL CHECK (VALUE >= 0);
REVOKE USAGE ON TYPE state FROM PUBLIC;
GRANT USAGE ON TYPE state TO shop_staff;
CREATE TABLE customers (
  id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text NOT NULL UNIQUE, "Tags" text[], facts jsonb, photo bytea,
  since timestamptz DEFAULT now()
);
CREATE TABLE orders (
  id bigserial PRIMARY KEY, customer int REFERENCES customers ON DELETE CASCADE DEFERRABLE, amount cents, rate numeric(8, 3),
  state state DEFAULT 'open', clerk name
) PARTITION BY HASH (id);
CREATE TABLE orders_0 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE orders_1 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE INDEX ON orders (customer, amount DESC);
CREATE INDEX ON customers (lower(name));
COMMENT ON COLUMN orders.amount IS 'Without tax.';
INSERT INTO customers (name, "Tags", facts, photo, since) VALUES
  (E'Ada\tLovelace\n', '{a,"b c",NULL}', '{"ü": [1, 2.50]}', '\x00ff', '1843-07-01 12:00:00.5+00'), ('\.', '{}', NULL, '', 'infinity');
INSERT INTO orders (customer, amount, rate, state) SELECT 1 + n % 2, n, n / 7.0, 'it''s paid' FROM generate_series(1, 200) n;
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN new.since = now(); RETURN new; END$$;
CREATE TRIGGER stamped BEFORE UPDATE ON customers FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE FUNCTION total(who int) RETURNS bigint LANGUAGE sql SECURITY DEFINER AS 'SELECT sum(amount) FROM sales.orders WHERE customer = who';
GRANT EXECUTE ON FUNCTION total TO shop_staff;
CREATE VIEW large AS SELECT id, amount FROM orders WHERE amount > 100;
CREATE MATERIALIZED VIEW sums AS SELECT customer, sum(amount) FROM orders GROUP BY customer;
ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON orders TO shop_staff USING (clerk = current_user);
GRANT SELECT (id, name), UPDATE (name) ON customers TO shop_staff;
GRANT SELECT ON large TO shop_head WITH GRANT OPTION;
SET ROLE shop_head;
GRANT SELECT ON large TO shop_clerk;

-- The five transactions of TPC-C as procedures, on small tables without filler columns. Each warehouse is on its own shard.
CREATE TABLE item (i int PRIMARY KEY, price numeric(5, 2)) WITH (shard = all);
DO $$
DECLARE t record;
BEGIN
  FOR t IN VALUES
    ('warehouse', 'ytd numeric DEFAULT 0, PRIMARY KEY (w)'),
    ('district', 'd int, ytd numeric DEFAULT 0, next_o int DEFAULT 1, PRIMARY KEY (w, d)'),
    ('customer', 'd int, c int, balance numeric DEFAULT 0, paid numeric DEFAULT 0, PRIMARY KEY (w, d, c)'),
    ('stock', 'i int, quantity int DEFAULT 50, ytd int DEFAULT 0, PRIMARY KEY (w, i)'),
    ('orders', 'd int, o int, c int, lines int, carrier int, ticket int, PRIMARY KEY (w, d, o)'),
    ('new_order', 'd int, o int, PRIMARY KEY (w, d, o)'),
    ('order_line', 'd int, o int, n int, i int, quantity int, amount numeric, delivered timestamptz, PRIMARY KEY (w, d, o, n)'),
    ('history', 'amount numeric, ticket int')
  LOOP
    EXECUTE format('CREATE TABLE %I (w int, %s) PARTITION BY LIST (w)', t.column1, t.column2);
    FOR w IN 1..2 LOOP
      EXECUTE format('CREATE TABLE %I PARTITION OF %I FOR VALUES IN (%s) WITH (shard = %3$s)', t.column1 || w, t.column1, w);
    END LOOP;
  END LOOP;
END $$;
INSERT INTO item SELECT i, 1 + i % 90 FROM generate_series(1, 1000) i;
INSERT INTO warehouse VALUES (1), (2);
INSERT INTO district SELECT w, d FROM warehouse, generate_series(1, 10) d;
INSERT INTO customer SELECT w, d, c FROM district, generate_series(1, 30) c;
INSERT INTO stock SELECT w, i FROM warehouse, item;

CREATE FUNCTION queue_order() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO new_order VALUES (new.w, new.d, new.o); RETURN NULL; END $$;
CREATE TRIGGER queued AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION queue_order();

CREATE PROCEDURE place_order(_ticket int, _w int, _d int, _c int, items int[], suppliers int[]) LANGUAGE plpgsql AS $$
DECLARE _o int; _price item.price%TYPE;
BEGIN
  UPDATE district SET next_o = next_o + 1 WHERE w = _w AND d = _d RETURNING next_o - 1 INTO STRICT _o;
  INSERT INTO orders VALUES (_w, _d, _o, _c, cardinality(items), NULL, _ticket);
  FOR k IN 1..cardinality(items) LOOP
    DECLARE supplier int := suppliers[k]; _i int := items[k];
    BEGIN
      SELECT price INTO STRICT _price FROM item WHERE i = _i;
      UPDATE stock SET quantity = quantity - k + CASE WHEN quantity < k + 10 THEN 91 ELSE 0 END, ytd = ytd + k WHERE w = supplier AND i = _i;
      INSERT INTO order_line VALUES (_w, _d, _o, k, _i, k, k * _price);
    END;
  END LOOP;
END $$;

CREATE PROCEDURE pay(_ticket int, _w int, _d int, _c int, home int, _amount numeric) LANGUAGE sql AS $$
  UPDATE warehouse SET ytd = ytd + _amount WHERE w = _w;
  UPDATE district SET ytd = ytd + _amount WHERE w = _w AND d = _d;
  UPDATE customer SET balance = balance - _amount, paid = paid + _amount WHERE w = home AND d = _d AND c = _c;
  INSERT INTO history VALUES (_w, _amount, _ticket);
$$;

CREATE PROCEDURE deliver(_w int) LANGUAGE plpgsql AS $$
DECLARE _o int; _c int; total numeric;
BEGIN
  FOR _d IN 1..10 LOOP
    _o := min(o) FROM new_order WHERE w = _w AND d = _d;
    DELETE FROM new_order WHERE w = _w AND d = _d AND o = _o;
    CONTINUE WHEN NOT found;
    UPDATE orders SET carrier = 1 WHERE w = _w AND d = _d AND o = _o RETURNING c INTO STRICT _c;
    WITH lines AS (UPDATE order_line SET delivered = now() WHERE w = _w AND d = _d AND o = _o RETURNING amount) SELECT sum(amount) INTO total FROM lines;
    UPDATE customer SET balance = balance + total WHERE w = _w AND d = _d AND c = _c;
    COMMIT;
  END LOOP;
END $$;

CREATE FUNCTION order_status(_w int, _d int, _c int) RETURNS SETOF order_line LANGUAGE sql STABLE AS $$
  SELECT * FROM order_line WHERE w = _w AND d = _d AND o = (SELECT max(o) FROM orders WHERE w = _w AND d = _d AND c = _c)
$$;

CREATE FUNCTION stock_level(_w int, _d int) RETURNS bigint LANGUAGE sql STABLE AS $$
  SELECT count(DISTINCT i) FROM order_line l JOIN stock s USING (w, i) JOIN district USING (w, d)
  WHERE w = _w AND d = _d AND o >= next_o - 20 AND s.quantity < 20
$$;

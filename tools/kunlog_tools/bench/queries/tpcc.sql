-- TPC-C's keys, foreign keys and usual indexes, without filler columns: 8 warehouses, 1,000 items, 30 customers in a district.
CREATE TABLE item (i_id int PRIMARY KEY, i_price int);
CREATE TABLE warehouse (w_id int PRIMARY KEY, w_tax int DEFAULT 7, w_ytd bigint DEFAULT 3000);
CREATE TABLE district (d_w_id int REFERENCES warehouse, d_id int, d_ytd bigint, d_next_o_id int, PRIMARY KEY (d_w_id, d_id));
CREATE TABLE customer (
  c_w_id int, c_d_id int, c_id int, c_last text, c_balance bigint, c_ytd_payment bigint,
  PRIMARY KEY (c_w_id, c_d_id, c_id), FOREIGN KEY (c_w_id, c_d_id) REFERENCES district);
CREATE TABLE history (
  h_c_w_id int, h_c_d_id int, h_c_id int, h_w_id int, h_d_id int, h_amount int,
  FOREIGN KEY (h_c_w_id, h_c_d_id, h_c_id) REFERENCES customer, FOREIGN KEY (h_w_id, h_d_id) REFERENCES district);
CREATE TABLE stock (s_w_id int REFERENCES warehouse, s_i_id int REFERENCES item, s_quantity int, s_ytd int, PRIMARY KEY (s_w_id, s_i_id));
CREATE TABLE orders (
  o_w_id int, o_d_id int, o_id int, o_c_id int, o_ol_cnt int, o_carrier_id int,
  PRIMARY KEY (o_w_id, o_d_id, o_id), FOREIGN KEY (o_w_id, o_d_id, o_c_id) REFERENCES customer);
CREATE TABLE new_order (
  no_w_id int, no_d_id int, no_o_id int, PRIMARY KEY (no_w_id, no_d_id, no_o_id), FOREIGN KEY (no_w_id, no_d_id, no_o_id) REFERENCES orders);
CREATE TABLE order_line (
  ol_w_id int, ol_d_id int, ol_o_id int, ol_number int, ol_supply_w_id int, ol_i_id int, ol_quantity int, ol_amount int,
  ol_delivery_d timestamp, PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number),
  FOREIGN KEY (ol_w_id, ol_d_id, ol_o_id) REFERENCES orders, FOREIGN KEY (ol_supply_w_id, ol_i_id) REFERENCES stock);
CREATE INDEX ON customer (c_w_id, c_d_id, c_last);
CREATE INDEX ON orders (o_w_id, o_d_id, o_c_id, o_id);
INSERT INTO item SELECT g, 1 + g % 100 FROM generate_series(1, 1000) g;
INSERT INTO warehouse SELECT generate_series(1, 8);
INSERT INTO district SELECT w_id, g, 300, 31 FROM warehouse, generate_series(1, 10) g;
INSERT INTO customer SELECT d_w_id, d_id, g, 'NAME' || g % 10, -10, 10 FROM district, generate_series(1, 30) g;
INSERT INTO history SELECT c_w_id, c_d_id, c_id, c_w_id, c_d_id, 10 FROM customer;
INSERT INTO stock SELECT w_id, i_id, 10 + i_id % 91, 0 FROM warehouse, item;
INSERT INTO orders SELECT c_w_id, c_d_id, c_id, c_id, 5 FROM customer;
INSERT INTO new_order SELECT o_w_id, o_d_id, o_id FROM orders;
INSERT INTO order_line SELECT o_w_id, o_d_id, o_id, g, o_w_id, o_id * 30 + g, 0, g FROM orders, generate_series(1, 5) g;
ANALYZE item, warehouse, district, customer, history, stock, orders, new_order, order_line

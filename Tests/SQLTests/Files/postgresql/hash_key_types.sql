-- Some types have an order but no hash function.
CREATE TABLE flag (bits bit varying(4)) PARTITION BY HASH (bits);
CREATE TABLE flag (bits bit(4)) PARTITION BY HASH (bits);
CREATE TABLE paper (words tsvector) PARTITION BY HASH (words);
CREATE TABLE question (words tsquery) PARTITION BY HASH (words);
CREATE TABLE price (amount money) PARTITION BY HASH ((amount * 2));
CREATE TABLE price (amount money) PARTITION BY RANGE (amount);

CREATE TYPE address AS STRUCT<city STRING, zip INT>;
CREATE TYPE unused AS INT;
DROP TYPE unused;
CREATE STREAM orders (customer STRING KEY, id BIGINT, total DECIMAL(9, 2), weight DOUBLE, tags ARRAY<STRING>, ship address, placed TIMESTAMP)
  WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', PARTITIONS=1);
CREATE STREAM payments (order_id BIGINT, customer STRING, amount DECIMAL(9, 2), paid BIGINT)
  WITH (KAFKA_TOPIC='payments', VALUE_FORMAT='DELIMITED', TIMESTAMP='paid', PARTITIONS=1);
CREATE TABLE customers (name STRING PRIMARY KEY, region STRING, score INT) WITH (KAFKA_TOPIC='customers', VALUE_FORMAT='JSON', PARTITIONS=1);
CREATE SOURCE TABLE regions (code STRING PRIMARY KEY, title STRING) WITH (KAFKA_TOPIC='regions', VALUE_FORMAT='JSON', PARTITIONS=1);

CREATE STREAM expressions AS SELECT
  customer, -total AS refund, total * 2 + id % 7 AS mixed, CAST(weight AS INT) AS rounded, ship->city AS city, tags[1] AS tag,
  TIMESTAMPADD(HOURS, 2, placed) AS due, TRANSFORM(tags, t => UCASE(t)) AS loud, weight BETWEEN 1 AND 2.5 AS is_light,
  customer IN ('ann', ship->city) AS is_known, ship->city LIKE 'O_l%' AS is_oslo,
  CASE WHEN total > 10 THEN 'large' WHEN total IS NULL THEN NULL ELSE 'small' END AS bucket,
  ARRAY[id, 9007199254740993] AS ids, MAP('weight' := weight) AS facts, STRUCT(ok := TRUE, ratio := 1.5E0) AS nested
  FROM orders WHERE NOT customer = 'nobody' AND (id > 0 OR tags IS NULL);
CREATE STREAM tagged WITH (KEY_FORMAT='JSON', VALUE_FORMAT='AVRO') AS SELECT id, EXPLODE(tags) AS tag, total FROM orders PARTITION BY id;
INSERT INTO tagged SELECT order_id AS id, customer AS tag, amount AS total FROM payments PARTITION BY order_id;

CREATE TABLE aggregates AS SELECT
  ship->city AS city, ATTR(ship->zip) AS zip, AVG(weight) AS mean, COLLECT_LIST(id) AS ids, COLLECT_SET(customer) AS names,
  CORRELATION(weight, ship->zip + id % 5) AS r, COUNT(*) AS n, COUNT_DISTINCT(customer) AS buyers, EARLIEST_BY_OFFSET(placed) AS opened,
  HISTOGRAM(customer) AS per_name, LATEST_BY_OFFSET(total, 2) AS recent, MAX(total) AS highest, MIN(customer) AS lowest,
  STDDEV_SAMP(weight) AS spread, STDDEV_SAMPLE(weight) AS deviation, SUM(total) AS revenue, SUM_LIST(ARRAY[weight, weight]) AS doubled,
  TOPK(weight, 2) AS heaviest, TOPKDISTINCT(total, 2) AS dearest
  FROM orders GROUP BY ship->city;
CREATE TABLE hopping AS SELECT customer, SUM(total) AS revenue FROM orders WINDOW HOPPING (SIZE 2 MINUTES, ADVANCE BY 1 MINUTE) GROUP BY customer;
CREATE TABLE closed AS SELECT customer, COUNT(*) AS n FROM orders WINDOW TUMBLING (SIZE 1 MINUTE, GRACE PERIOD 5 SECONDS) GROUP BY customer EMIT FINAL;
CREATE TABLE visits WITH (VALUE_FORMAT='PROTOBUF') AS SELECT customer, COUNT(*) AS n FROM orders WINDOW SESSION (30 SECONDS) GROUP BY customer;
CREATE TABLE scores AS SELECT region, SUM(score) AS score FROM customers GROUP BY region HAVING COUNT(*) > 0;

CREATE STREAM located AS SELECT o.customer, id, region FROM orders o LEFT JOIN customers c ON o.customer = c.name AND c.score > 1;
CREATE STREAM settled AS SELECT o.id, total, amount FROM orders o LEFT JOIN payments p WITHIN 1 MINUTE GRACE PERIOD 0 SECONDS ON o.id = p.order_id;
CREATE TABLE titled AS SELECT c.name, score, title FROM customers c JOIN regions r ON c.region = r.code;
CREATE TABLE rated AS SELECT r.code, title, score FROM regions r LEFT JOIN scores s ON r.code = s.region;

CREATE TABLE balances AS SELECT customer, SUM(amount) AS balance
  FROM (SELECT customer, amount FROM payments PARTITION BY customer UNION ALL SELECT customer, -total AS spent FROM orders) GROUP BY customer;
CREATE TABLE loyalty AS WITH counts AS (SELECT customer, COUNT(*) AS n FROM orders GROUP BY customer) SELECT n, COUNT(*) AS people FROM counts GROUP BY n;
CREATE STREAM firsts AS SELECT customer, id FROM orders QUALIFY ROW_NUMBER() OVER (PARTITION BY customer) = 1 WITHIN 1 MINUTE;
CREATE TABLE leaders WITH (KEY_FORMAT='JSON') AS SELECT region, ROW_NUMBER() OVER (PARTITION BY region ORDER BY score DESC) AS place, name
  FROM customers QUALIFY place <= 2;

CREATE TABLE active AS SELECT name, score FROM customers WHERE score > 1;
CREATE OR REPLACE TABLE active AS SELECT name, score, region FROM customers WHERE score > 2;
CREATE STREAM dropped AS SELECT * FROM orders;
DROP STREAM dropped;
PAUSE ALL;
RESUME ALL;

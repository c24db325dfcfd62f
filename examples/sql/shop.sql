-- Sources. PARTITIONS creates a topic if it is missing.
CREATE STREAM orders (id BIGINT, customer STRING, total DECIMAL(18, 2), placed TIMESTAMP)
  WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', TIMESTAMP='placed', PARTITIONS=4);

CREATE TABLE customers (id STRING PRIMARY KEY, country STRING)
  WITH (KAFKA_TOPIC='customers', VALUE_FORMAT='JSON', PARTITIONS=4);

SET 'defaults'='safe-v2';

-- The shop may send an order twice. The first copy passes, and gets the customer's country.
CREATE STREAM accepted_orders AS
  WITH unique_orders AS (
    SELECT * FROM orders QUALIFY ROW_NUMBER() OVER (PARTITION BY id) = 1 WITHIN 1 DAY
  )
  SELECT o.customer, o.id AS id, o.total, c.country
  FROM unique_orders o LEFT JOIN customers c ON o.customer = c.id;

-- Each order takes exactly one route, even if its total is null.
CREATE STREAM orders_to_ship WITH (KAFKA_TOPIC='orders-to-ship') AS
  SELECT * FROM accepted_orders WHERE total < 1000 AND country IS NOT NULL;

CREATE STREAM orders_to_review WITH (KAFKA_TOPIC='orders-to-review') AS
  SELECT * FROM accepted_orders WHERE NOT (total < 1000 AND country IS NOT NULL);

CREATE TABLE hourly_revenue AS
  SELECT country, COUNT(*) AS orders, SUM(total) AS revenue FROM orders_to_ship
  WINDOW TUMBLING (SIZE 1 HOUR, RETENTION 7 DAYS, GRACE PERIOD 5 MINUTES)
  GROUP BY country;

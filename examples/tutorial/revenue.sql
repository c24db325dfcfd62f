SET 'defaults'='safe-v2';

CREATE STREAM IF NOT EXISTS orders WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO');

CREATE TABLE IF NOT EXISTS revenue WITH (KAFKA_TOPIC='revenue') AS
  SELECT country, COUNT(*) AS orders, COUNT(coupon) AS coupons, SUM(total) AS total, MAX(placedAt) AS last_order
  FROM orders
  GROUP BY country;

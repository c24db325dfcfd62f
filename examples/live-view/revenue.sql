CREATE TABLE customers (pk BIGINT PRIMARY KEY) WITH (KAFKA_TOPIC='shop.public.customers', VALUE_FORMAT='AVRO');
CREATE TABLE orders (pk BIGINT PRIMARY KEY) WITH (KAFKA_TOPIC='shop.public.orders', VALUE_FORMAT='AVRO');
CREATE TABLE items (pk BIGINT PRIMARY KEY) WITH (KAFKA_TOPIC='shop.public.items', VALUE_FORMAT='AVRO');

CREATE TABLE order_countries AS
  SELECT orders.pk AS pk, country
  FROM orders JOIN customers ON orders.customer_id = customers.pk;

CREATE TABLE revenue WITH (KAFKA_TOPIC='revenue') AS
  SELECT country, COUNT(*) AS items, SUM(amount) AS total
  FROM items JOIN order_countries ON items.order_id = order_countries.pk
  GROUP BY country;

SET 'auto.offset.reset'='earliest';
CREATE STREAM orders (customer STRING KEY, amount INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', PARTITIONS=1);
CREATE TABLE totals AS SELECT customer, COUNT(*) AS orders, SUM(amount) AS total, MAX(amount) AS largest FROM orders
  WINDOW HOPPING (SIZE 3 SECONDS, ADVANCE BY 1 SECOND) GROUP BY customer EMIT FINAL;

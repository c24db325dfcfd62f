SET 'ksql.source.repartition'='always';
CREATE TABLE customers (name STRING PRIMARY KEY, region STRING, score INT) WITH (KAFKA_TOPIC='customers', VALUE_FORMAT='JSON', PARTITIONS=1);
CREATE TABLE good_customers AS SELECT region, COUNT(*) FILTER (WHERE score > 2) AS total FROM customers GROUP BY region;

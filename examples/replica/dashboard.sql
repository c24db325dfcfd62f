CREATE INDEX items_by_order ON items (order_id);

CREATE VIEW revenue AS
  SELECT country, sum(amount) AS total
  FROM items JOIN orders ON orders.id = order_id JOIN customers ON customers.id = customer_id
  GROUP BY country;

GRANT SELECT ON customers, orders, items, revenue TO dashboard;

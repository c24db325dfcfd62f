-- A join reads its inputs in the order of their times, so the customers are older than the orders.
INSERT INTO customers (ROWTIME, id, country) VALUES (0, 'ann', 'DE');
INSERT INTO customers (ROWTIME, id, country) VALUES (0, 'bo', 'FR');

INSERT INTO orders VALUES (9007199254740993, 'ann', 19.90, '2026-03-01T08:05:00');
INSERT INTO orders VALUES (9007199254740993, 'ann', 19.90, '2026-03-01T08:05:00');
INSERT INTO orders VALUES (2, 'ann', 5.50, '2026-03-01T08:20:00');
INSERT INTO orders VALUES (3, 'bo', 1200.00, '2026-03-01T08:30:00');
INSERT INTO orders VALUES (4, 'cy', 42.00, '2026-03-01T08:40:00');
INSERT INTO orders VALUES (5, 'bo', NULL, '2026-03-01T08:50:00');

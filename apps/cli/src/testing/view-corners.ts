/** Queries that random ones are unlikely to be, for the test that has PostgreSQL as the oracle of live views. */

export const CORNER_SCHEMA = `CREATE TABLE a (id int PRIMARY KEY, k int, d float8, r real, s text);
  CREATE TABLE b (x int PRIMARY KEY, k int, d float8); CREATE TABLE c (y int PRIMARY KEY, k int); CREATE TABLE empty (id int PRIMARY KEY);
  INSERT INTO a VALUES (1, 1, '-0', '-0', '-0'), (2, 2, 0, 0, ' -0.0e3'), (3, 3, -0.3, -0.5, '0'),
    (4, 3, '-0', 1, '1.5'), (5, 4, NULL, NULL, NULL);
  INSERT INTO b VALUES (10, 1, 0), (11, 2, '-0'), (12, 2, 0.3); INSERT INTO c VALUES (20, 1), (21, 2)`

/** Some of these change only the sign of a zero. */
export const CORNER_CHANGES = [
  'UPDATE a SET d = -d, r = -r WHERE id < 3; UPDATE b SET d = -d',
  "DELETE FROM a WHERE id = 1; INSERT INTO a VALUES (0, 2, '-0', 0, '0'); INSERT INTO empty VALUES (1)",
  'UPDATE a SET d = 0 WHERE d = 0; DELETE FROM empty',
]

/** If a group has both zeros, PostgreSQL returns either. Such a query adds 0 before it writes the value. */
export const CORNER_QUERIES = [
  // An aggregate that is only in ORDER BY
  'SELECT 1 AS one FROM a ORDER BY count(*)',
  `SELECT (SELECT count(*) FROM (SELECT 1 FROM a ORDER BY max(k) + 1) x) AS plain, (SELECT 2 FROM empty ORDER BY count(*)) AS one,
    (SELECT count(*) FROM (SELECT 1 FROM a ORDER BY rank() OVER (ORDER BY sum(k))) x) AS ranked`,
  'SELECT 1 AS one FROM (SELECT * FROM a) a WINDOW w AS (ORDER BY max(k))',
  `SELECT id, EXISTS (SELECT 1 FROM b WHERE b.k = a.k ORDER BY count(*)) AS x, EXISTS (SELECT 1 FROM empty ORDER BY count(*) LIMIT 1) AS y,
    EXISTS (SELECT DISTINCT ON (1) 1 FROM empty ORDER BY 1, count(*)) AS z, 1 IN (SELECT 1 FROM empty ORDER BY count(*)) AS w FROM a`,
  // The columns of USING
  'SELECT * FROM (SELECT * FROM empty, b JOIN c USING (k) UNION ALL SELECT 1, 2, 3, 4, 5) u',
  'SELECT p, q FROM (SELECT * FROM a, b LEFT JOIN c USING (k), empty JOIN a z USING (id)) u (p, q)',
  'SELECT p, q FROM (SELECT * FROM (SELECT id FROM a) i, b JOIN c USING (k) ORDER BY 1 DESC, 3 LIMIT 2) u (p, q)',
  'SELECT p, q FROM (SELECT * FROM (SELECT id FROM a) i CROSS JOIN b JOIN c USING (k) JOIN a USING (d, id)) u (p, q)',
  'SELECT id, (SELECT count(*) FROM (VALUES (2)) v (id), b JOIN c ON c.k = id) AS n FROM a',
  // Negative zero
  `SELECT id, d::text AS d, r::text AS r, (-d)::text AS minus, (-r)::text AS minus_real, (+d)::text AS plus, abs(d)::text AS size, round(d)::text AS round,
    ceil(r)::text AS ceil, trunc(d)::text AS trunc, floor(d)::text AS floor, (d * 0)::text AS product, (0 / nullif(d, 0))::text AS quotient, (d + d)::text AS total,
    d::real::text AS narrow, s::float8::text AS parsed, concat('-0'::float8, '-0.0'::real, (-0.0)::float8) AS literals, d::numeric(9, 1)::text AS exact, d::int AS whole,
    greatest(d, 0)::text AS most, least(0, NULL, d)::text AS least, json_build_array(d, ARRAY[r])::text AS json, jsonb_build_array(d)::text AS jsonb,
    d = 0 AS is_zero, d < 0 AS is_negative, d IS DISTINCT FROM 0 AS differs, nullif(d, 0) AS other, 0 = ANY (ARRAY[d]) AS has_zero FROM a`,
  'SELECT (d + 0)::text AS d, count(*) AS n, (SELECT count(*) FROM b WHERE b.d = a.d) AS matches, (SELECT a.d * 2 + 0) AS twice FROM a GROUP BY a.d',
  'SELECT k, round(d)::text AS d, count(*) AS n FROM a WHERE k <> 3 OR d < 0 GROUP BY k, round(d) HAVING count(*) = 1',
  'SELECT to_jsonb(ARRAY[d, NULL])::text AS list, count(*) AS n FROM a GROUP BY ARRAY[d, NULL]',
  `SELECT (SELECT count(*) FROM (SELECT DISTINCT d FROM a) x) AS d, (SELECT count(*) FROM (SELECT DISTINCT ON (r) r FROM a) x) AS r,
    (SELECT count(*) FROM (SELECT d FROM a UNION SELECT d FROM b UNION ALL SELECT d FROM b) x) AS merged, count(DISTINCT d) AS n, count(DISTINCT ARRAY[d]) AS lists,
    cardinality(array_agg(DISTINCT d)) AS size, avg(DISTINCT d) AS mean FROM a`,
  `SELECT k, d::text FROM (SELECT DISTINCT k, d FROM a WHERE id > 0 ORDER BY d, k LIMIT 3) x UNION ALL SELECT k, d::text FROM (SELECT k, d FROM a EXCEPT SELECT k, d FROM b) y
    UNION ALL SELECT k, (d + 0)::text FROM (SELECT k, d FROM a INTERSECT SELECT k, d FROM b) y UNION ALL SELECT x, d::text FROM (SELECT x, d FROM b UNION SELECT id, d FROM a) z`,
  'SELECT id, x, a.d::text AS own, b.d::text AS other, d::text AS shared FROM a LEFT JOIN b USING (d)',
  `SELECT id, x, a.d IN (SELECT d FROM b) AS found, (SELECT concat(a.d, count(*)) FROM b WHERE b.d <= a.d) AS below, (SELECT d::text FROM b WHERE b.k = a.k AND d = 0) AS text,
    (SELECT d FROM b WHERE b.k = a.k AND d = 0)::text AS value, (SELECT count(*) FROM b WHERE b.d IS NOT DISTINCT FROM a.d) AS alike FROM a FULL JOIN b ON a.r = b.d`,
  `SELECT id, rank() OVER (ORDER BY d) AS place, count(*) OVER (PARTITION BY d) AS n, row_number() OVER (ORDER BY d, id) AS number,
    (lag(d) OVER (ORDER BY id))::text AS before, (sum(d) OVER (PARTITION BY id))::text AS total FROM a`,
  'SELECT id, d::text FROM (SELECT id, d FROM a ORDER BY d DESC, id LIMIT 3) x',
  `SELECT x, min(d)::text AS least, max(d)::text AS most, sum(d)::text AS total, avg(d)::text AS mean, json_agg(d ORDER BY x)::text AS list,
    (percentile_cont(0.5) WITHIN GROUP (ORDER BY d))::text AS middle, (mode() WITHIN GROUP (ORDER BY d))::text AS usual FROM b GROUP BY x`,
  'SELECT array_agg(id ORDER BY d, id) AS ids, (min(d) FILTER (WHERE id IN (0, 1)))::text AS least, (max(-abs(d)))::text AS most FROM a',
  'SELECT DISTINCT ON (k) k, d FROM a ORDER BY k, id',
  'SELECT id, l.d::text, l.n FROM a, LATERAL (SELECT DISTINCT b.d, NULL AS n FROM b WHERE b.k = a.k AND b.d = a.d) l',
]

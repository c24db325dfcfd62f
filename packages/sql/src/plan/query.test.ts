// @ts-nocheck
import { expect, it } from 'vitest'
import { describeOutcome, repeat } from '../testing/statement-outcomes.ts'

it.each([
  ['SELECT nothing FROM s2', '[unknown-column] Line 1, column 8: There is no column NOTHING. The columns are K, N.'],
  [
    'SELECT t.nothing FROM s JOIN t ON s.k = t.k EMIT CHANGES',
    '[unknown-column] Line 1, column 8: There is no column T.NOTHING. The columns are K, N.',
  ],
  [
    'SELECT `other`.* FROM s JOIN t ON s.k = t.k EMIT CHANGES',
    '[unknown-source] Line 1, column 8: `other` is not a stream, table or alias of this query. The query reads S, T.',
  ],
  [
    'SELECT fixd.n FROM fixed',
    '[unknown-source] Line 1, column 8: FIXD is not a stream, table or alias of this query. Did you mean FIXED?',
  ],
  [
    'SELECT n FROM s JOIN t ON s.k = t.k EMIT CHANGES',
    '[ambiguous-column] Line 1, column 8: Several sources have a column N. Write S.N or T.N.',
  ],
  [
    'SELECT NULL FROM s',
    '[untyped-null] Line 1, column 8: The type of NULL is unknown here. Write CAST(NULL AS type).',
  ],
  ['SELECT n->* FROM s', '[type-mismatch] Line 1, column 8: ->* needs a struct, but N has the type INTEGER.'],
  [
    'SELECT n ROWTIME FROM s',
    '[reserved-name] Line 1, column 8: ROWTIME is the name of a system column, so it cannot be an alias.',
  ],
  ['SELECT ROWTIME ROWTIME FROM s', 'accepted'],
  [
    'SELECT n `o`, k `o` FROM s',
    '[duplicate-name] Line 1, column 15: The query selects two columns named `o`. Rename one with AS.',
  ],
  [
    'SELECT n `o` FROM s WHERE `o` > 1',
    '[unknown-column] Line 1, column 27: `o` is an alias of the SELECT list, which this clause cannot use. Repeat its expression here.',
  ],
  [
    'SELECT * FROM s WHERE n',
    '[type-mismatch] Line 1, column 23: WHERE needs a BOOLEAN, but its expression has the type INTEGER.',
  ],
  [
    'SELECT * FROM s WHERE NULL',
    '[type-mismatch] Line 1, column 23: WHERE needs a BOOLEAN, but its expression has the type NULL.',
  ],
  [
    'SELECT * FROM s WHERE SUM(n) > 1',
    '[invalid-aggregate] Line 1, column 23: The aggregate SUM is not allowed in WHERE. Use HAVING to filter by an aggregate.',
  ],
  [
    'SELECT * FROM s WHERE EXPLODE(a) > 1',
    '[invalid-table-function] Line 1, column 23: The table function EXPLODE is not allowed in WHERE. Call it in the SELECT list of a subquery.',
  ],
  [
    'SELECT * FROM s HAVING n > 1',
    '[invalid-aggregate] Line 1, column 26: HAVING needs a GROUP BY. Use WHERE to filter rows.',
  ],
  [
    'SELECT * FROM s WINDOW TUMBLING (SIZE 1 HOUR) EMIT CHANGES',
    '[invalid-window] Line 1, column 17: WINDOW needs a GROUP BY and an aggregate.',
  ],
  [
    'SELECT * FROM s EMIT FINAL',
    '[invalid-window] Line 1, column 1: EMIT FINAL applies only to an aggregation with a WINDOW. Use EMIT CHANGES.',
  ],
  [
    'SELECT * FROM s ORDER BY n EMIT CHANGES',
    '[unsupported] Line 1, column 26: ORDER BY needs a finite result, so it is allowed only in a pull query. To keep the top rows of a running query, use QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= n.',
  ],
  [
    'SELECT * FROM s2 ORDER BY 3',
    '[unknown-column] Line 1, column 27: ORDER BY 3 names no column, because the query selects 2.',
  ],
  [
    'SELECT n FROM s ORDER BY m',
    '[type-mismatch] Line 1, column 26: Values of the type MAP<STRING, INTEGER> have no order.',
  ],
  [
    'SELECT * FROM (SELECT * FROM s LIMIT 1) EMIT CHANGES',
    '[invalid-limit] Line 1, column 16: LIMIT is not allowed in a subquery.',
  ],
  [
    'SELECT DISTINCT n FROM t EMIT CHANGES',
    '[unsupported] Line 1, column 1: SELECT DISTINCT over a changing table must select its key. Use GROUP BY with COUNT(*).',
  ],
  [
    'SELECT DISTINCT k FROM pairs EMIT CHANGES',
    '[unsupported] Line 1, column 1: SELECT DISTINCT over a changing table must select its key. Use GROUP BY with COUNT(*).',
  ],
  ['SELECT DISTINCT k, n FROM t EMIT CHANGES', 'accepted'],
  ['SELECT DISTINCT EXPLODE(ARRAY[n]) FROM kept', 'accepted'],
  [
    'SELECT EXPLODE(ARRAY[n]) FROM t EMIT CHANGES',
    '[invalid-table-function] Line 1, column 8: The table function EXPLODE needs a stream, but this query reads a table.',
  ],
  [
    'SELECT EXPLODE(ARRAY[EXPLODE(a)]) FROM s',
    '[invalid-table-function] Line 1, column 22: The table function EXPLODE is not allowed in the arguments of a table function. Call it in the SELECT list of a subquery.',
  ],
  [
    'WITH `q` AS (SELECT * FROM s), `q` AS (SELECT * FROM s) SELECT * FROM s EMIT CHANGES',
    '[duplicate-name] Line 1, column 32: WITH names two subqueries `q`.',
  ],
  [
    'WITH q AS (SELECT * FROM s) SELECT * FROM q STARTING AT OFFSET 1 EMIT CHANGES',
    '[unsupported] Line 1, column 43: STARTING AT applies only to a stream, not to a subquery. Move it into the subquery.',
  ],
  [
    'SELECT * FROM t STARTING AT OFFSET 1 EMIT CHANGES',
    '[wrong-source-type] Line 1, column 36: T is a table, which is always read from its start.',
  ],
  [
    'SELECT * FROM s STARTING AT OFFSET -1',
    '[invalid-literal] Line 1, column 36: The offset after STARTING AT is not valid. Use an integer that is not negative.',
  ],
  ['SELECT * FROM s STARTING AT OFFSET 0', 'accepted'],
  [
    "SELECT * FROM s STARTING AT OFFSET '2020-01-01'",
    '[invalid-literal] Line 1, column 36: The offset after STARTING AT is not valid. Use an integer that is not negative.',
  ],
  [
    "SELECT * FROM s STARTING AT TIMESTAMP 'soon'",
    "[invalid-literal] Line 1, column 39: The timestamp after STARTING AT is not valid. Use milliseconds since 1970, or a time such as '2026-03-01T08:00:00'.",
  ],
  [
    'SELECT * FROM s STARTING AT TIMESTAMP CAST(NULL AS INT)',
    "[invalid-literal] Line 1, column 39: The timestamp after STARTING AT is not valid. Use milliseconds since 1970, or a time such as '2026-03-01T08:00:00'.",
  ],
  [
    'SELECT * FROM s STARTING AT TIMESTAMP CAST(RANDOM() AS INT)',
    '[invalid-literal] Line 1, column 39: The value cannot be computed: it must not depend on random values or on the current time',
  ],
  [
    'SELECT * FROM s2 UNION ALL SELECT * FROM t EMIT CHANGES',
    '[wrong-source-type] Line 1, column 28: UNION ALL merges streams, but this SELECT produces a table.',
  ],
  [
    'SELECT * FROM s2 UNION ALL SELECT k FROM s EMIT CHANGES',
    '[schema-mismatch] Line 1, column 28: The branches of UNION ALL differ. The first has `K` INTEGER, `N` INTEGER, and this one has `K` INTEGER. All branches need the same types, key columns and windows.',
  ],
  [
    'SELECT * FROM s2 UNION ALL SELECT k, v FROM s EMIT CHANGES',
    '[schema-mismatch] Line 1, column 28: The branches of UNION ALL differ. The first has `K` INTEGER, `N` INTEGER, and this one has `K` INTEGER, `V` STRING. All branches need the same types, key columns and windows.',
  ],
  [
    'SELECT * FROM s2 UNION ALL SELECT k, n FROM hourly EMIT CHANGES',
    '[schema-mismatch] Line 1, column 28: The branches of UNION ALL differ. The first has `K` INTEGER, `N` INTEGER, and this one has `K` INTEGER, `N` INTEGER. All branches need the same types, key columns and windows.',
  ],
  [
    'CREATE STREAM x AS SELECT * FROM s2 UNION ALL SELECT k, n FROM s PARTITION BY NULL',
    '[schema-mismatch] Line 1, column 47: The branches of UNION ALL differ. The first has `K` INTEGER KEY, `N` INTEGER, and this one has `K` INTEGER, `N` INTEGER. All branches need the same types, key columns and windows.',
  ],
  [
    'SELECT * FROM t PARTITION BY n EMIT CHANGES',
    '[invalid-partition-by] Line 1, column 30: PARTITION BY applies only to streams, because it could give two rows of a table the same key.',
  ],
  [
    'SELECT * FROM s PARTITION BY n, NULL EMIT CHANGES',
    '[invalid-partition-by] Line 1, column 33: PARTITION BY NULL removes the key, so it cannot have other expressions.',
  ],
  [
    'SELECT * FROM s PARTITION BY n, n EMIT CHANGES',
    '[invalid-partition-by] Line 1, column 33: PARTITION BY has N twice.',
  ],
  [
    'SELECT * FROM s PARTITION BY m EMIT CHANGES',
    '[format-unsupported-schema] Line 1, column 30: A key cannot contain a map, but this expression has the type MAP<STRING, INTEGER>.',
  ],
  [
    'SELECT n FROM s PARTITION BY SUM(n) EMIT CHANGES',
    '[invalid-aggregate] Line 1, column 30: The aggregate SUM is not allowed in PARTITION BY.',
  ],
  [
    'SELECT * FROM hourly PARTITION BY n EMIT CHANGES',
    '[invalid-partition-by] Line 1, column 35: The key of a windowed stream cannot be changed.',
  ],
])('checks names and clauses: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

it.each([
  [
    'SELECT EXPLODE(a), COUNT(*) FROM s',
    '[invalid-table-function] Line 1, column 8: A SELECT cannot have both a table function and an aggregation. Call the table function in a subquery.',
  ],
  [
    'SELECT k FROM s GROUP BY k EMIT CHANGES',
    '[invalid-aggregate] Line 1, column 26: GROUP BY needs an aggregate in SELECT or HAVING. To remove duplicates, use SELECT DISTINCT.',
  ],
  [
    'SELECT k, COUNTT(n) FROM s GROUP BY k EMIT CHANGES',
    '[unknown-function] Line 1, column 11: The function COUNTT does not exist. Did you mean COUNT?',
  ],
  [
    'SELECT SUM(SUM(n)) FROM s',
    '[invalid-aggregate] Line 1, column 12: The aggregate SUM is not allowed in the arguments of an aggregate.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s GROUP BY n',
    '[not-grouped] Line 1, column 8: K is neither in GROUP BY nor inside an aggregate. Add it to GROUP BY, or use an aggregate such as LATEST_BY_OFFSET.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s GROUP BY SUM(n)',
    '[invalid-aggregate] Line 1, column 38: The aggregate SUM is not allowed in GROUP BY.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s GROUP BY m',
    '[format-unsupported-schema] Line 1, column 38: A key cannot contain a map, but this expression has the type MAP<STRING, INTEGER>.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s GROUP BY k PARTITION BY k EMIT CHANGES',
    '[invalid-partition-by] Line 1, column 53: An aggregation cannot have PARTITION BY, because GROUP BY defines its key.',
  ],
  [
    'SELECT MAX(n) FROM t GROUP BY k EMIT CHANGES',
    '[invalid-aggregate] Line 1, column 8: MAX cannot aggregate a table, because it cannot retract a row that has changed. Aggregate a stream instead.',
  ],
  ['SELECT MAX(n) FROM kept', 'accepted'],
  [
    'SELECT k, COUNT(*) c FROM t WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k EMIT CHANGES',
    '[invalid-window] Line 1, column 29: WINDOW applies only to streams, but this query reads a table.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) WHERE WINDOWEND > 1 GROUP BY k EMIT CHANGES',
    '[window-bounds-misplaced] Line 1, column 65: WINDOWEND is not allowed in WHERE. In the query that defines a window, its bounds are allowed only in the SELECT list, outside aggregates.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k, WINDOWEND EMIT CHANGES',
    '[window-bounds-misplaced] Line 1, column 71: WINDOWEND is not allowed in GROUP BY. In the query that defines a window, its bounds are allowed only in the SELECT list, outside aggregates.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW HOPPING (SIZE 0 DAYS, ADVANCE BY 1 DAY) GROUP BY k EMIT CHANGES',
    '[invalid-window] Line 1, column 29: The durations of a window must be greater than zero.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW HOPPING (SIZE 1 DAY, ADVANCE BY 0 DAYS) GROUP BY k EMIT CHANGES',
    '[invalid-window] Line 1, column 29: The durations of a window must be greater than zero.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW HOPPING (SIZE 1 DAY, ADVANCE BY 2 DAYS) GROUP BY k EMIT CHANGES',
    '[invalid-window] Line 1, column 29: A hopping window cannot advance by more than its size, because it would leave out records.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW HOPPING (SIZE 100000 SECONDS, ADVANCE BY 1 SECOND) GROUP BY k EMIT CHANGES',
    'accepted',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW HOPPING (SIZE 100001 SECONDS, ADVANCE BY 1 SECOND) GROUP BY k EMIT CHANGES',
    '[limit-exceeded] Line 1, column 29: A record may belong to at most 100000 hopping windows. Advance by a longer time.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW SESSION (2 HOURS, RETENTION 1 HOUR) GROUP BY k EMIT CHANGES',
    '[invalid-window] Line 1, column 29: RETENTION must be at least 1 DAY, which is the window plus its grace period. Without GRACE PERIOD, a window accepts late records for a day. Add a shorter one.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW SESSION (2 HOURS, RETENTION 1 HOUR) GROUP BY k EMIT FINAL',
    '[invalid-window] Line 1, column 29: RETENTION must be at least 2 HOURS, which is the window plus its grace period.',
  ],
  [
    'SELECT k, COUNT(*) c FROM s WINDOW SESSION (2 HOURS, GRACE PERIOD 1 MINUTE, RETENTION 1 HOUR) GROUP BY k EMIT CHANGES',
    '[invalid-window] Line 1, column 29: RETENTION must be at least 121 MINUTES, which is the window plus its grace period.',
  ],
  [
    'SELECT * FROM s QUALIFY ROW_NUMBER() OVER () = 1',
    '[unsupported] Line 1, column 17: QUALIFY is not supported in a pull query. Use ORDER BY with LIMIT, or add EMIT CHANGES.',
  ],
  [
    'SELECT * FROM s QUALIFY ROW_NUMBER() OVER () <= 2 EMIT CHANGES',
    '[unsupported] Line 1, column 17: ROW_NUMBER() needs an ORDER BY to keep several rows.',
  ],
  [
    'SELECT * FROM t QUALIFY ROW_NUMBER() OVER () = 1 EMIT CHANGES',
    '[unsupported] Line 1, column 17: ROW_NUMBER() needs an ORDER BY to rank a table.',
  ],
  [
    'SELECT * FROM s QUALIFY ROW_NUMBER() OVER (PARTITION BY m) = 1 EMIT CHANGES',
    '[format-unsupported-schema] Line 1, column 57: A key cannot contain a map, but this expression has the type MAP<STRING, INTEGER>.',
  ],
  [
    'SELECT * FROM s QUALIFY ROW_NUMBER() OVER () = 1 WITHIN 0 DAYS EMIT CHANGES',
    '[unsupported] Line 1, column 17: The duration after WITHIN must be greater than zero.',
  ],
  [
    'SELECT ROW_NUMBER() OVER () r FROM s QUALIFY r = 1 EMIT CHANGES',
    '[unsupported] Line 1, column 38: Without ORDER BY, ROW_NUMBER() is always 1. Remove it from the SELECT list.',
  ],
  [
    'SELECT * FROM s QUALIFY ROW_NUMBER() OVER (ORDER BY n) = 1 WITHIN 1 HOUR EMIT CHANGES',
    '[unsupported] Line 1, column 17: WITHIN applies only to a ROW_NUMBER() without ORDER BY.',
  ],
  ['SELECT * FROM s QUALIFY ROW_NUMBER() OVER (ORDER BY n) < 1001 EMIT CHANGES', 'accepted'],
  [
    'SELECT * FROM s QUALIFY ROW_NUMBER() OVER (ORDER BY n) <= 1001 EMIT CHANGES',
    '[limit-exceeded] Line 1, column 17: QUALIFY may keep at most 1000 rows of each partition.',
  ],
])('checks aggregations, windows and ranks: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

it.each([
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='t', FORMAT='JSON'); SELECT * FROM x JOIN t ON x.n = t.k EMIT CHANGES",
    '[invalid-join] X and T are both on the topic t. A query can read a topic through only one stream or table.',
  ],
  [
    'SELECT * FROM s a JOIN s b WITHIN 1 HOUR ON a.k = b.k EMIT CHANGES',
    '[invalid-join] Line 1, column 24: The query joins S twice. Write one side as a subquery: (SELECT * FROM S) alias.',
  ],
  ['WITH q AS (SELECT * FROM s) SELECT * FROM q a JOIN q b WITHIN 1 HOUR ON a.k = b.k EMIT CHANGES', 'accepted'],
  [
    'SELECT * FROM s `a` JOIN t `a` ON k = k EMIT CHANGES',
    '[duplicate-name] Line 1, column 26: Two sources of the query are named `a`. Give one another alias.',
  ],
  [
    'SELECT * FROM s JOIN t ON s.k > t.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 31: The join needs an equality between T and the sources to its left. One side of = must use only columns of T, and the other side only columns of earlier sources.',
  ],
  [
    'SELECT * FROM s JOIN t ON 1 = t.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 29: The join needs an equality between T and the sources to its left. One side of = must use only columns of T, and the other side only columns of earlier sources.',
  ],
  [
    'SELECT * FROM s JOIN t ON s.k = t.k + s.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 31: The join needs an equality between T and the sources to its left. One side of = must use only columns of T, and the other side only columns of earlier sources.',
  ],
  [
    'SELECT * FROM s JOIN t ON s.k = t.n EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 17: The table T can be joined only on its primary key, T.K.',
  ],
  [
    'SELECT * FROM s JOIN pairs p ON s.k = p.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 17: The table P can be joined only on its primary key, P.K, P.J. Write one equality for each key column, with AND between them.',
  ],
  [
    'SELECT * FROM s JOIN t ON s.v = t.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 27: The join compares S.V, of the type STRING, with T.K, of the type INTEGER. Use CAST to give both sides the same type.',
  ],
  [
    'SELECT * FROM t JOIN s ON s.k = t.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A table cannot be joined with a stream. Put the stream first.',
  ],
  [
    'SELECT * FROM s FULL JOIN t ON s.k = t.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A FULL JOIN of a stream and a table is not possible. Use an INNER or a LEFT JOIN.',
  ],
  [
    'SELECT * FROM s RIGHT JOIN t ON s.k = t.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A RIGHT JOIN of a stream and a table is not possible. Use an INNER or a LEFT JOIN.',
  ],
  [
    'SELECT * FROM s JOIN s2 ON s.k = s2.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A join of two streams needs a WITHIN clause. For example, write WITHIN 1 HOUR before ON.',
  ],
  [
    'SELECT * FROM s JOIN t WITHIN 1 HOUR ON s.k = t.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: WITHIN applies only to a join of two streams.',
  ],
  [
    'SELECT * FROM t FULL JOIN t2 ON t.n = t2.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A FULL JOIN on a foreign key is not possible. Use an INNER or a LEFT JOIN.',
  ],
  [
    'SELECT * FROM t RIGHT JOIN t2 ON t.n = t2.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A RIGHT JOIN on a foreign key is not possible. Use an INNER or a LEFT JOIN.',
  ],
  [
    'SELECT * FROM t JOIN t2 ON t.k = t2.k AND t.n > 0 JOIN kept ON t.n = kept.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 51: A foreign-key join must be the first join of its query. Move the earlier joins into a subquery.',
  ],
  [
    'SELECT * FROM t LEFT JOIN t2 ON t.k = t2.k FULL JOIN kept ON t2.k = kept.k EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 44: A FULL JOIN of tables cannot use the optional side of an earlier join, because two rows could get the same key. Join on the key of the other side of that join.',
  ],
  [
    'SELECT * FROM t JOIN daily d ON t.n = d.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: Windowed tables cannot be joined on a foreign key.',
  ],
  [
    'SELECT * FROM daily d JOIN t ON d.n = t.k EMIT CHANGES',
    '[invalid-join] Line 1, column 23: Windowed tables cannot be joined on a foreign key.',
  ],
  [
    'SELECT * FROM s JOIN daily d ON s.k = d.k EMIT CHANGES',
    '[invalid-join] Line 1, column 17: A windowed source can be joined only with another windowed source.',
  ],
  [
    'SELECT * FROM hourly h JOIN t ON h.k = t.k EMIT CHANGES',
    '[invalid-join] Line 1, column 24: A windowed source can be joined only with another windowed source.',
  ],
  [
    'SELECT * FROM visits v JOIN daily d ON v.k = d.k EMIT CHANGES',
    '[invalid-join] Line 1, column 24: A source with session windows can be joined only with another one.',
  ],
  [
    'SELECT * FROM hourly h JOIN daily d ON h.n = d.k EMIT CHANGES',
    '[invalid-join] Line 1, column 24: Windowed sources can be joined only on their keys.',
  ],
  [
    'SELECT * FROM hourly h JOIN (SELECT k, n FROM hourly) d WITHIN 1 HOUR ON h.k = d.n EMIT CHANGES',
    '[invalid-join] Line 1, column 24: Windowed sources can be joined only on their keys.',
  ],
  [
    'SELECT * FROM s LEFT JOIN s2 WITHIN 1 HOUR ON s.k = s2.k AND s.n > 0 EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 17: The ON clause of this LEFT JOIN can contain only equalities between its two sides. Move the other conditions to WHERE or into a subquery.',
  ],
  [
    'SELECT * FROM t FULL JOIN t2 ON t.k = t2.k AND t.n > 0 EMIT CHANGES',
    '[invalid-join-condition] Line 1, column 17: The ON clause of this FULL JOIN can contain only equalities between its two sides. Move the other conditions to WHERE or into a subquery.',
  ],
  [
    "CREATE TABLE x (k INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON'); SELECT * FROM s JOIN x ON s.k = x.k EMIT CHANGES",
    '[partition-mismatch] S has 2 partitions and X has 1, but a join needs equal counts. Join a copy instead: CREATE TABLE ... WITH (PARTITIONS=2) AS SELECT * FROM X;',
  ],
])('checks joins: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

it.each([
  [`WITH ${repeat('q# AS (SELECT * FROM s)', 100)} SELECT * FROM s EMIT CHANGES`, 'accepted'],
  [
    `WITH ${repeat('q# AS (SELECT * FROM s)', 101)} SELECT * FROM s EMIT CHANGES`,
    '[limit-exceeded] Line 1, column 6: WITH may name at most 100 subqueries.',
  ],
  [`${repeat('SELECT * FROM s2', 64, ' UNION ALL ')} EMIT CHANGES`, 'accepted'],
  [
    `${repeat('SELECT * FROM s2', 65, ' UNION ALL ')} EMIT CHANGES`,
    '[limit-exceeded] A query may read at most 64 streams, tables and subqueries.',
  ],
  [`SELECT 1 FROM s JOIN s2 WITHIN 1 HOUR ON ${repeat('s.k + # = s2.k', 100, ' AND ')} EMIT CHANGES`, 'accepted'],
  [
    `SELECT 1 FROM s JOIN s2 WITHIN 1 HOUR ON ${repeat('s.k + # = s2.k', 101, ' AND ')} EMIT CHANGES`,
    '[limit-exceeded] Line 1, column 17: A join may have at most 100 equalities.',
  ],
  [`SELECT ${repeat('n c#', 5000)} FROM s`, 'accepted'],
  [
    `SELECT ${repeat('n c#', 5001)} FROM s`,
    '[limit-exceeded] Line 1, column 43898: A query may select at most 5000 columns.',
  ],
  [`CREATE STREAM x (${repeat('c# INT', 5000)}) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')`, 'Stream created'],
  [
    `CREATE STREAM x (${repeat('c# INT', 5001)}) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')`,
    '[limit-exceeded] Line 1, column 1: A stream or table may have at most 5000 columns.',
  ],
  [
    `CREATE STREAM x (${repeat('c# INT', 20)}) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON'); SELECT nothing FROM x`,
    '[unknown-column] Line 1, column 8: There is no column NOTHING. The columns are C0, C1, C2, C3, C4, C5, C6, C7, C8, C9, C10, C11, C12, C13, C14, C15, C16, C17, C18, C19.',
  ],
  [
    `CREATE STREAM x (${repeat('c# INT', 21)}) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON'); SELECT nothing FROM x`,
    '[unknown-column] Line 1, column 8: There is no column NOTHING. The columns are C0, C1, C2, C3, C4, C5, C6, C7, C8, C9, C10, C11, C12, C13, C14, C15, C16, C17, C18, C19 and more.',
  ],
])('applies a limit only beyond its boundary (case %#)', { tags: 'slow' }, async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

// @ts-nocheck
import { expect, it } from 'vitest'
import { describeOutcome } from '../testing/statement-outcomes.ts'

it.each([
  [
    'CREATE TABLE x AS SELECT * FROM s',
    '[wrong-source-type] Line 1, column 1: The query produces a stream, not a table. Write CREATE STREAM instead.',
  ],
  ["CREATE STREAM `a b` WITH (KAFKA_TOPIC='x') AS SELECT * FROM s", 'Created query with ID CSAS_A_B_2'],
  [
    "CREATE STREAM x WITH (KAFKA_TOPIC='s') AS SELECT * FROM s",
    '[invalid-topic] Line 1, column 1: The query would write to the topic s, which it reads as S. Write to another topic.',
  ],
  [
    "CREATE STREAM x WITH (KEY_FORMAT='JSON') AS SELECT * FROM timed",
    '[invalid-property] Line 1, column 23: The property KEY_FORMAT does not apply, because the result has no key columns.',
  ],
  [
    'CREATE STREAM x AS SELECT * FROM s LIMIT 1',
    '[invalid-limit] Line 1, column 20: LIMIT is not allowed in a persistent query.',
  ],
  [
    'CREATE STREAM x AS SELECT k FROM s',
    '[no-value-columns] Line 1, column 20: The query selects only key columns, so its records would have no value. Select another column, or a copy of the key with AS_VALUE(key).',
  ],
  [
    'CREATE STREAM x AS SELECT n FROM s',
    '[key-not-selected] Line 1, column 20: The SELECT list must include the key column K, because it is in the key of the result. Add it, or remove the key with PARTITION BY NULL.',
  ],
  [
    'CREATE TABLE x AS SELECT n FROM t',
    '[key-not-selected] Line 1, column 19: The SELECT list must include the key column K, because it is in the key of the result.',
  ],
  [
    'CREATE STREAM x AS SELECT k `a`, k `b`, n FROM s',
    '[key-selected-twice] Line 1, column 34: The key K is selected twice, as `a` and as `b`. To copy it into the value, write AS_VALUE(K).',
  ],
  [
    'CREATE STREAM x AS SELECT k, ROWTIME FROM s',
    '[reserved-name] Line 1, column 30: A stream or table cannot have a column named ROWTIME. Give it another name, such as ROWTIME AS ROW_TIME.',
  ],
  [
    'CREATE STREAM x AS SELECT s.n FROM s JOIN t ON s.k = t.k',
    '[key-not-selected] Line 1, column 20: The SELECT list must include the join column S.K or T.K, because it is in the key of the result. Add it, or remove the key with PARTITION BY NULL.',
  ],
  [
    'CREATE TABLE x AS SELECT t.n FROM t FULL JOIN t2 ON t.k = t2.k',
    '[key-not-selected] Line 1, column 19: The SELECT list must include the generated join key ROWKEY, because it is in the key of the result.',
  ],
  [
    'CREATE STREAM x AS SELECT k FROM s PARTITION BY n',
    '[key-not-selected] Line 1, column 20: The SELECT list must include the partitioning expression N, because it is in the key of the result. Add it, or remove the key with PARTITION BY NULL.',
  ],
  [
    'CREATE TABLE x AS SELECT COUNT(*) FROM s GROUP BY k',
    '[key-not-selected] Line 1, column 19: The SELECT list must include the grouping expression K, because it is in the key of the result.',
  ],
  [
    'CREATE TABLE x AS SELECT * FROM s2 QUALIFY ROW_NUMBER() OVER (ORDER BY n) = 1',
    '[key-not-selected] Line 1, column 19: The SELECT list must include the rank ROW_NUMBER(), because it is in the key of the result.',
  ],
  [
    'CREATE TABLE x AS SELECT COUNT(*) FROM s',
    '[invalid-aggregate] Line 1, column 19: An aggregate needs a GROUP BY here, because its result is a table with a key. To aggregate all rows, select a constant and group by it.',
  ],
  [
    'CREATE TABLE x AS SELECT * FROM daily',
    '[wrong-source-type] Line 1, column 33: A persistent query cannot read the windowed table DAILY. Declare its topic as a stream with WINDOW_TYPE, and read that.',
  ],
  [
    'CREATE TABLE x AS SELECT * FROM (SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k)',
    '[wrong-source-type] Line 1, column 34: A windowed subquery of a persistent query must end with EMIT FINAL.',
  ],
  [
    'INSERT INTO t SELECT * FROM s2',
    '[wrong-source-type] Line 1, column 1: INSERT INTO with a query needs a stream, but T is a table.',
  ],
  ['INSERT INTO fixed SELECT * FROM s2', '[read-only] Line 1, column 1: FIXED is a SOURCE STREAM, which is read-only.'],
  [
    'INSERT INTO headed SELECT * FROM s2',
    '[invalid-insert] Line 1, column 1: A query cannot insert into HEADED, because it has header columns.',
  ],
  [
    'INSERT INTO s2 SELECT * FROM t',
    '[wrong-source-type] Line 1, column 1: The query produces a table, which cannot be inserted into the stream S2.',
  ],
  [
    'INSERT INTO s2 SELECT * FROM hourly',
    '[schema-mismatch] Line 1, column 1: The query produces `K` INTEGER KEY, `N` INTEGER, but S2 has `K` INTEGER KEY, `N` INTEGER. Their windows must be the same too.',
  ],
  [
    'INSERT INTO hourly SELECT * FROM s2',
    '[schema-mismatch] Line 1, column 1: The query produces `K` INTEGER KEY, `N` INTEGER, but HOURLY has `K` INTEGER KEY, `N` INTEGER. Their windows must be the same too.',
  ],
  [
    'INSERT INTO s2 SELECT k, n o FROM s',
    '[schema-mismatch] Line 1, column 1: The query produces `K` INTEGER KEY, `O` INTEGER, but S2 has `K` INTEGER KEY, `N` INTEGER.',
  ],
  [
    'INSERT INTO s2 SELECT k, ms n FROM s',
    '[schema-mismatch] Line 1, column 1: The query produces `K` INTEGER KEY, `N` BIGINT, but S2 has `K` INTEGER KEY, `N` INTEGER.',
  ],
  [
    'INSERT INTO s2 SELECT k, n FROM s PARTITION BY NULL',
    '[schema-mismatch] Line 1, column 1: The query produces `K` INTEGER, `N` INTEGER, but S2 has `K` INTEGER KEY, `N` INTEGER.',
  ],
  [
    'INSERT INTO s SELECT * FROM s2',
    '[schema-mismatch] Line 1, column 1: The query produces `K` INTEGER KEY, `N` INTEGER, but S has `K` INTEGER KEY, `N` INTEGER, `V` STRING, `MS` BIGINT, `A` ARRAY<INTEGER>, `M` MAP<STRING, INTEGER>.',
  ],
  [
    'INSERT INTO s2 WITH (PARTITIONS=1) SELECT * FROM fixed',
    '[invalid-property] Line 1, column 22: This statement has no property PARTITIONS. The properties are QUERY_ID.',
  ],
  [
    "INSERT INTO s2 WITH (QUERY_ID='a b') SELECT * FROM fixed",
    '[invalid-property] Line 1, column 22: The property QUERY_ID must have up to 100 letters, digits, underscores and dashes, and must not look like a generated id.',
  ],
  [
    "INSERT INTO s2 WITH (QUERY_ID='all') SELECT * FROM fixed",
    '[invalid-property] Line 1, column 22: The property QUERY_ID must have up to 100 letters, digits, underscores and dashes, and must not look like a generated id.',
  ],
  [
    "INSERT INTO s2 WITH (QUERY_ID='q') SELECT * FROM fixed; INSERT INTO s2 WITH (QUERY_ID='Q') SELECT * FROM fixed",
    '[already-exists] Line 1, column 22: A query with the id Q exists already.',
  ],
])('checks the result of a query against its sink: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

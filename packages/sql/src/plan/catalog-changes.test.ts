// @ts-nocheck
import { expect, it } from 'vitest'
import { describeOutcome } from '../testing/statement-outcomes.ts'

it.each([
  ['DROP STREAM IF EXISTS nothing', 'Source `NOTHING` does not exist.'],
  [
    'DROP STREAM nothing',
    '[unknown-source] Line 1, column 1: There is no stream or table NOTHING. SHOW STREAMS and SHOW TABLES list the existing ones.',
  ],
  [
    'DROP STREAM `s`',
    '[unknown-source] Line 1, column 1: There is no stream or table `s`. Did you mean `S`? Names keep their letter case only inside backticks.',
  ],
  ['DROP STREAM IF EXISTS s', 'Source `S` (topic: s) was dropped.'],
  ['DROP STREAM t', '[wrong-source-type] Line 1, column 1: T is a table. Write DROP TABLE.'],
  ['DROP TABLE kept', 'Source `KEPT` (topic: kept) was dropped.'],
  [
    'DROP STREAM fixed DELETE TOPIC',
    '[read-only] Line 1, column 1: FIXED is read-only, so its topic cannot be deleted. Remove DELETE TOPIC.',
  ],
  [
    'CREATE STREAM `x` AS SELECT * FROM s2; INSERT INTO s2 SELECT * FROM fixed; DROP STREAM s2',
    '[in-use] Line 1, column 1: S2 is used by CSAS_X_2, INSERTQUERY_3. First run DROP STREAM `x`; TERMINATE INSERTQUERY_3;',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON'); DROP STREAM s DELETE TOPIC",
    '[in-use] Line 1, column 1: The topic s cannot be deleted, because X uses it too.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON'); DROP STREAM s",
    'Source `S` (topic: s) was dropped.',
  ],
  ['ALTER TABLE s ADD o INT', '[wrong-source-type] Line 1, column 1: S is a stream. Write ALTER STREAM.'],
  ['ALTER TABLE t ADD o INT', 'Table T altered.'],
  ['ALTER STREAM s ADD n INT', '[duplicate-name] Line 1, column 1: There are two columns named N.'],
  ['ALTER STREAM s ADD o INT KEY', '[invalid-column] Line 1, column 20: ALTER can add only value columns.'],
  ['ALTER STREAM fixed ADD o INT', '[read-only] Line 1, column 1: FIXED is read-only, so it cannot be altered.'],
  [
    'CREATE STREAM x AS SELECT * FROM s; ALTER STREAM x ADD o INT',
    '[invalid-replace] Line 1, column 1: A query defines the columns of X. Change it with CREATE OR REPLACE STREAM.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WRAP_SINGLE_VALUE=false); ALTER STREAM x ADD o INT",
    '[invalid-replace] Line 1, column 1: The value of X has a fixed schema or a single bare column, so no column can be added.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='DELIMITED'); ALTER STREAM x ADD o INT",
    'Stream X altered.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='DELIMITED'); ALTER STREAM x ADD o ARRAY<INT>",
    '[format-unsupported-schema] Line 1, column 1: The value column `O` has the type ARRAY<INTEGER>, but the format DELIMITED holds no arrays, maps or structs. Choose another VALUE_FORMAT, such as JSON or AVRO.',
  ],
  ['ALTER STREAM s SWAP WITH s', '[wrong-source-type] Line 1, column 1: S can be swapped only with another stream.'],
  ['ALTER STREAM s SWAP WITH t', '[wrong-source-type] Line 1, column 1: S can be swapped only with another stream.'],
  ['ALTER TABLE s SWAP WITH s2', '[wrong-source-type] Line 1, column 1: S is a stream. Write ALTER STREAM.'],
  ['ALTER STREAM s SWAP WITH s2', 'S now has the topic s2, and S2 has s.'],
  [
    'CREATE STREAM x AS SELECT * FROM s; ALTER STREAM s SWAP WITH s2',
    'S now has the topic s2, and S2 has s. These queries still read s: CSAS_X_2.',
  ],
  [
    'CREATE STREAM x AS SELECT * FROM s; ALTER STREAM s2 SWAP WITH s; DROP STREAM s2',
    '[in-use] Line 1, column 1: S2 is used by CSAS_X_2. First run DROP STREAM X;',
  ],
  [
    'CREATE STREAM x AS SELECT * FROM s; ALTER STREAM x SWAP WITH s2; DROP STREAM x; CREATE STREAM x AS SELECT * FROM s',
    '[invalid-topic] Line 1, column 1: The topic X has belonged to another stream since a swap. Choose another name, or set KAFKA_TOPIC.',
  ],
  [
    "CREATE STREAM x AS SELECT * FROM s; ALTER STREAM x SWAP WITH s2; DROP STREAM x; CREATE STREAM x WITH (KAFKA_TOPIC='X') AS SELECT * FROM s",
    'Created query with ID CSAS_X_3',
  ],
  ['CREATE TYPE int AS INT', '[reserved-name] Line 1, column 1: INT is a built-in type.'],
  ['CREATE TYPE map AS INT', '[reserved-name] Line 1, column 1: MAP is a built-in type.'],
  ['CREATE TYPE `y` AS ARRAY<INT>', 'Registered the type `y` as ARRAY<INTEGER>.'],
  ['CREATE TYPE `y` AS INT; CREATE TYPE `y` AS INT', '[already-exists] Line 1, column 1: The type `y` exists already.'],
  ['CREATE TYPE y AS INT; CREATE TYPE IF NOT EXISTS y AS INT', 'The type Y exists already.'],
  ['CREATE TYPE `y` AS INT; DROP TYPE `y`', 'Dropped the type `y`.'],
  [
    'CREATE TYPE y AS INT; DROP TYPE `y`',
    '[unknown-type] Line 1, column 1: There is no type `y`. Did you mean `Y`? Names keep their letter case only inside backticks.',
  ],
  ['CREATE TYPE y AS INT; DROP TYPE y; DROP TYPE IF EXISTS y', 'There is no type Y.'],
  [
    'TERMINATE nothing',
    '[unknown-query] Line 1, column 1: There is no persistent query NOTHING. SHOW QUERIES lists their ids.',
  ],
  [
    'TERMINATE cst_kept_1',
    '[unknown-query] Line 1, column 1: There is no persistent query CST_KEPT_1. Did you mean CST_KEPT_0?',
  ],
  [
    'TERMINATE cst_kept_0',
    '[in-use] Line 1, column 1: The query CST_KEPT_0 belongs to a SOURCE TABLE. End it with DROP TABLE KEPT;',
  ],
  ['PAUSE `cst_kept_0`', 'Query paused.'],
  ['RESUME ALL', 'All queries resumed.'],
  ['TERMINATE ALL; RESUME cst_kept_0', 'Query resumed.'],
  [
    "ALTER QUERY cst_kept_0 SET 'auto.offset.reset'='latest'",
    '[invalid-property] Line 1, column 1: auto.offset.reset cannot be changed in a running query.',
  ],
  ["ALTER QUERY cst_kept_0 SET 'commit.interval.ms'='1'", 'Query CST_KEPT_0 altered.'],
  ['CREATE STREAM IF NOT EXISTS t AS SELECT * FROM s', 'A table named T exists already.'],
  [
    'CREATE STREAM s2 AS SELECT * FROM s',
    '[already-exists] Line 1, column 1: A stream named S2 exists already. Drop it first, or choose another name.',
  ],
  [
    'CREATE OR REPLACE STREAM IF NOT EXISTS t AS SELECT * FROM s',
    '[already-exists] Line 1, column 1: A table named T exists already. Drop it first, or choose another name.',
  ],
  [
    'CREATE OR REPLACE STREAM fixed AS SELECT * FROM s',
    '[read-only] Line 1, column 1: CREATE OR REPLACE does not apply to a SOURCE STREAM. Drop it and create it again.',
  ],
  [
    'CREATE OR REPLACE SOURCE STREAM x (n INT)',
    '[read-only] Line 1, column 1: CREATE OR REPLACE does not apply to a SOURCE STREAM. Drop it and create it again.',
  ],
])('checks a change of the catalog and reports its outcome: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

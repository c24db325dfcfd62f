// @ts-nocheck
import { expect, it } from 'vitest'
import { describeOutcome, planScript } from '../testing/statement-outcomes.ts'

async function listEffects(sql) {
  const { effects } = (await planScript(sql)).prepared
  return effects.map((effect) =>
    effect.kind === 'createTopic' ? effect.topic : { ...effect, part: effect.part?.part },
  )
}

it.each([
  [
    'CREATE STREAM x WITH (PARTITIONS=0) AS SELECT * FROM s',
    '[invalid-property] Line 1, column 23: The property PARTITIONS must be an integer between 1 and 2147483647.',
  ],
  [
    'CREATE STREAM x WITH (REPLICAS=32768) AS SELECT * FROM s',
    '[invalid-property] Line 1, column 23: The property REPLICAS must be an integer between -1 and 32767.',
  ],
  [
    'CREATE STREAM x WITH (RETENTION_MS=-2) AS SELECT * FROM s',
    '[invalid-property] Line 1, column 23: The property RETENTION_MS must be an integer between -1 and 9007199254740991.',
  ],
  [
    'CREATE TABLE x WITH (RETENTION_MS=1) AS SELECT * FROM t',
    '[invalid-property] Line 1, column 22: The property RETENTION_MS does not apply to a table without windows, whose topic keeps the latest record of every key.',
  ],
  [
    "CREATE STREAM x WITH (KAFKA_TOPIC='s2', PARTITIONS=1, REPLICAS=1) AS SELECT * FROM s",
    '[invalid-topic] Line 1, column 41: The topic s2 exists already, with PARTITIONS=2. Remove the property.',
  ],
  [
    "CREATE STREAM x WITH (KAFKA_TOPIC='s2', REPLICAS=2) AS SELECT * FROM s",
    '[invalid-topic] Line 1, column 41: The topic s2 exists already, with REPLICAS=1. Remove the property.',
  ],
  [
    "CREATE STREAM x WITH (KAFKA_TOPIC='s2', PARTITIONS=2, REPLICAS=-1, RETENTION_MS=5) AS SELECT * FROM s",
    'Created query with ID CSAS_X_2',
  ],
  [
    "CREATE STREAM x WITH (RETENTION_MS=5) AS SELECT * FROM s; CREATE STREAM y WITH (KAFKA_TOPIC='X', RETENTION_MS=6) AS SELECT * FROM s",
    '[invalid-topic] Line 1, column 40: The topic X exists already, with RETENTION_MS=5. Remove the property.',
  ],
])('checks the properties of a topic: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

it.each([
  [
    "CREATE STREAM x WITH (REPLICAS=-1, RETENTION_MS=-1, PARTITIONS=' 3 ') AS SELECT * FROM s",
    [{ name: 'X', partitions: 3, configs: { 'cleanup.policy': 'delete', 'retention.ms': '-1' } }],
  ],
  [
    'CREATE STREAM x WITH (REPLICAS=32767, RETENTION_MS=5) AS SELECT * FROM s; CREATE STREAM y AS SELECT * FROM x',
    [{ name: 'Y', partitions: 2, replicas: 32767, configs: { 'cleanup.policy': 'delete', 'retention.ms': '5' } }],
  ],
  [
    'CREATE STREAM x WITH (RETENTION_MS=5) AS SELECT * FROM s; CREATE TABLE y AS SELECT k, COUNT(*) c FROM x GROUP BY k',
    [{ name: 'Y', partitions: 2, replicas: 1, configs: { 'cleanup.policy': 'compact' } }],
  ],
  [
    'CREATE TABLE x AS SELECT k, COUNT(*) c FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k',
    [{ name: 'X', partitions: 2, replicas: 1, configs: { 'cleanup.policy': 'compact,delete' } }],
  ],
  [
    'CREATE TABLE x AS SELECT k, COUNT(*) c FROM s WINDOW SESSION (1 HOUR, RETENTION 2 DAYS) GROUP BY k',
    [
      {
        name: 'X',
        partitions: 2,
        replicas: 1,
        configs: { 'cleanup.policy': 'compact,delete', 'retention.ms': '172800000' },
      },
    ],
  ],
  [
    "SET 'ksql.output.topic.name.prefix'='p-'; CREATE STREAM x WITH (FORMAT='AVRO') AS SELECT * FROM s2",
    [
      { kind: 'registerSchema', topic: 'p-X', part: 'key', replaces: true },
      { kind: 'registerSchema', topic: 'p-X', part: 'value', replaces: true },
      { name: 'p-X', partitions: 2, replicas: 1, configs: { 'cleanup.policy': 'delete' } },
    ],
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO')",
    [
      { kind: 'registerSchema', topic: 'x', part: 'value', replaces: false },
      { name: 'x', partitions: 1, configs: { 'cleanup.policy': 'delete' } },
    ],
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO'); CREATE OR REPLACE STREAM x (n INT, o INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO')",
    [{ kind: 'registerSchema', topic: 'x', part: 'value', replaces: true }],
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, VALUE_FORMAT='AVRO'); DROP STREAM x DELETE TOPIC",
    [{ kind: 'deleteTopic', topic: 'x', deletesSubjects: true }],
  ],
  ['DROP STREAM s DELETE TOPIC', [{ kind: 'deleteTopic', topic: 's', deletesSubjects: false }]],
  ['DROP STREAM s', []],
])('plans the changes to topics and schemas: %s', async (sql, expected) => {
  expect(await listEffects(sql)).toEqual(expected)
})

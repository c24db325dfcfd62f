// @ts-nocheck
import { RegistryClientError } from '@ottla/serdes'
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const { run } = SimulatedService
const COPY = 'CREATE STREAM a AS SELECT * FROM s;'

// biome-ignore format: one request on each line
const rejections = [
  ['ASSERT TOPIC s WITH (SIZE=1);', 'invalid-property', 'It checks'],
  ['ASSERT SCHEMA;', 'syntax', 'Expected SUBJECT or ID'],
  ['ASSERT TOPIC s TIMEOUT 600001 MILLISECONDS;', 'limit-exceeded', '10 minutes'],
  ['DESCRIBE FUNCTION zzzzzz;', 'unknown-function', 'SHOW FUNCTIONS'],
  ['EXPLAIN q;', 'unknown-query', /^Line 1.*SHOW QUERIES/],
  ['EXPLAIN CREATE STREAM IF NOT EXISTS s AS SELECT * FROM s;', 'unsupported', /^Line 1, column 9.*starts no query/],
  ["ALTER SYSTEM 'a'='b';", 'unsupported', 'Use SET'],
  ["SET 'commit.interval.m'='1';", 'invalid-property', 'Did you mean'],
  ["SET 'commit.interval.ms'='x';", 'invalid-property', 'not "x"'],
  [`SET '${'x'.repeat(201)}'='1';`, 'invalid-property', /^x{200} is not/],
  [`SET 'commit.interval.ms'='${'x'.repeat(201)}';`, 'invalid-property', /"x{200}"/],
  ['SHOW TYPES;'.repeat(3), 'limit-exceeded', 'max.statements (2)'],
  [`${COPY} INSERT INTO a SELECT * FROM s;`, 'limit-exceeded', 'active.limit (1)'],
  [`SET 'late.records.topic.name'='x'; ${COPY}`, 'invalid-topic', 'topic for late records x'],
  [`SET 'late.records.topic.name'='s'; ${COPY}`, 'invalid-topic', 'without end'],
  [`${COPY} PRINT s;`, 'queryEndpoint', 'Send PRINT'],
  [`${COPY} SELECT * FROM s;`, 'queryEndpoint', 'Send SELECT'],
  [`${COPY} INSERT INTO s VALUES (1, 2, 3);`, 'invalid-insert', '3'],
]

test('a rejected request has a code and changes nothing', () =>
  run(
    async (sql) => {
      for (const [text, code, message] of rejections) {
        const error = await sql.execute(text).catch((error) => error.cause ?? error)
        expect.soft(error.code ?? error.kind, text).toBe(code)
        expect.soft(error.message, text).toMatch(message)
      }
      expect(await sql.execute('SHOW TOPICS;')).toMatchObject({ topics: [{ name: 's' }] })
    },
    { 'ksql.server.request.max.statements': '2', 'ksql.query.persistent.active.limit': '1' },
  ))

test('ASSERT SCHEMA does not take an outage for a missing schema', () =>
  run(
    async (sql) => {
      expect(await sql.attempt('ASSERT NOT EXISTS SCHEMA ID 1;')).toBe('50200 down')
    },
    {},
    { registry: { request: () => Promise.reject(new RegistryClientError('down', { status: 500 })) } },
  ))

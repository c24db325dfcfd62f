// @ts-nocheck
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const { run } = SimulatedService
const DECLARE = "CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');"
const logStream = { 'ksql.logging.processing.stream.auto.create': 'true' }

test('a failed start has a code, and the position in the queries file', () =>
  run(async (sql) => {
    const start = (statements, given = {}) => expect(sql.start('two', given, {}, { statements })).rejects
    await start(DECLARE).toMatchObject({ code: 'unsupported' })
    for (const statementText of ['SHOW TYPES;', 'DROP STREAM s;'])
      await start(`${DECLARE}\n${statementText}`).toMatchObject({
        statementText,
        cause: { code: 'unsupported', position: { line: 2 } },
      })
    await start("\nSET 'a'='b';").toMatchObject({ cause: { position: { line: 2 } } })
    await start('', logStream).toMatchObject({
      code: 'invalid-property',
      hint: expect.stringContaining('topic.auto.create'),
    })
    await start('', { 'poll.ms': 'x' }).toMatchObject({ code: 'invalid-property', cause: expect.any(Error) })
  }))

test("the ids of a file's queries do not depend on its other statements", () =>
  run(async (sql) => {
    const statements = `DEFINE a='b'; CREATE TYPE p AS INT; ${DECLARE} CREATE STREAM a AS SELECT * FROM s; ${'INSERT INTO a SELECT * FROM s;'.repeat(2)}`
    await sql.start('one', {}, {}, { statements })
    expect((await sql.execute('SHOW QUERIES;')).queries.map(({ id }) => id)).toEqual([
      'CSAS_A_0',
      'INSERTQUERY_0',
      'INSERTQUERY_1',
    ])
  }))

test('only a new service gets a stream over its processing log', () =>
  run(async (sql) => {
    const given = {
      ...logStream,
      'ksql.logging.processing.topic.auto.create': 'true',
      'ksql.logging.processing.stream.name': 'errors',
      'ksql.logging.processing.topic.partitions': '2',
    }
    await sql.start('one', given)
    expect(await sql.execute('SHOW STREAMS;')).toMatchObject({ streams: [{ name: 'S' }] })
    await sql.start('one', { ...given, 'ksql.service.id': 'new_' })
    expect(await sql.execute('DESCRIBE errors EXTENDED;')).toMatchObject({
      sourceDescription: { topic: 'new_ksql_processing_log', partitions: 2 },
    })
  }))

// @ts-nocheck
import { PartialSendError } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

test('rows are written up to the first invalid one', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute("CREATE STREAM `a` (`n` INT, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='DELIMITED');")
    const inserter = await sql.service.openInserter('`a`', {}, sql.service.ownCaller)
    for (const [line, message] of [
      ['[]', /^The row cannot be inserted: it is not a JSON object/],
      ['{"N":"x"}', /^The value for N/],
    ]) {
      expect(await inserter.insertJson(['{"n":1,"`N`":2}', line, '{}'])).toMatchObject({
        insertedCount: 1,
        failure: {
          error: { code: 'invalid-insert', message: expect.stringMatching(message), cause: expect.any(Error) },
        },
      })
    }
    expect(await sql.query('SELECT * FROM `a`;')).toEqual(['1,2', '1,2', 'Query Completed'])
  }))

test('a failed write counts only the rows before the first lost one', () =>
  SimulatedService.run(async (sql) => {
    const error = new KafkaError('MESSAGE_TOO_LARGE')
    for (const [thrown, insertedCount] of [
      [error, 0],
      [new PartialSendError([{}, { error }, {}], error), 1],
    ]) {
      const caller = { client: sql.client, withProducer: () => Promise.reject(thrown) }
      const inserter = await sql.service.openInserter('s', {}, caller)
      expect(await inserter.insertJson([])).toEqual({ insertedCount: 0 })
      expect(await inserter.insertJson(Array(3).fill('{"k":"a"}'))).toEqual({ insertedCount, failure: { error } })
      await expect(sql.service.runStatements({ text: "INSERT INTO s VALUES ('a', 1);" }, caller)).rejects.toMatchObject(
        { cause: error },
      )
    }
  }))

// @ts-nocheck
import { StreamsError } from '@ottla/streams'
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { ProcessingLogs } from './processing-logs.ts'

async function open() {
  const producer = { send: vi.fn(async () => {}), close: vi.fn() }
  const logs = new ProcessingLogs(
    createStubContext(
      { 'ksql.logging.processing.topic.name': 'log', 'ksql.logging.processing.rows.include': 'true' },
      { producer: () => producer },
    ),
  )
  await logs.start()
  return {
    logs,
    producer,
    log: logs.open('Q'),
    read: () => producer.send.mock.calls.map(([, { value }]) => JSON.parse(value).message),
  }
}

test('messages, causes and rows are cut to their limits', async () => {
  const { log, read } = await open()
  const error = new Error('x'.repeat(5000))
  const cut = 'x'.repeat(4096)
  log.processingError(error, ['y'.repeat(70_000)])
  error.cause = error
  log.deserializationError({ topic: 't', value: Buffer.alloc(70_000) }, error)
  log.deserializationError({ topic: 't', value: null }, error)
  expect(read()).toMatchObject([
    { recordProcessingError: { errorMessage: cut, cause: [cut], record: '["'.padEnd(65_536, 'y') } },
    { deserializationError: { cause: Array(5).fill(cut), recordB64: Buffer.alloc(65_536).toString('base64') } },
    { deserializationError: { recordB64: null } },
  ])
})

test('a failed write of a query has two entries, and a lost entry is counted', async () => {
  const { logs, log, read, producer } = await open()
  producer.send.mockRejectedValueOnce(new Error('full'))
  log.threadError(new StreamsError('production', 'x'))
  await logs.close()
  expect(read().map((entry) => [entry.type, entry.productionError, entry.kafkaStreamsThreadError])).toEqual([
    [2, { errorMessage: 'x' }, null],
    [4, null, { errorMessage: 'x', cause: ['x'], threadName: 'Q' }],
  ])
  expect([logs.droppedCount, producer.close.mock.calls]).toEqual([1, [[{ timeoutMs: 2000 }]]])
})

import { type Client, PartialSendError, type RecordToProduce } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { LastWarning } from '../connection/last-warning.ts'
import { Outage } from '../connection/outage.ts'
import { RecordWriter } from './record-writer.ts'

/** Returns a writer to a fake two-partition topic that rejects some values, and the batches that it accepted. */
function writerTo({ rejected = [], batchSize = 1_000 }: { rejected?: string[]; batchSize?: number }) {
  const taken: string[][] = []
  const send = async (_topic: string, records: readonly RecordToProduce[]) => {
    const values = records.map(({ value }) => String(value))
    const good = values.filter((value) => !rejected.includes(value))
    if (good.length > 0) taken.push(good)
    const error = new KafkaError('MESSAGE_TOO_LARGE')
    const partition = 0
    if (good.length === values.length) return values.map(() => ({ partition, offset: 0 }))
    if (good.length === 0) throw error
    const outcomes = values.map((value) => (good.includes(value) ? { partition, offset: 0 } : { partition, error }))
    throw new PartialSendError(outcomes, error)
  }
  const client = {
    topic: async () => ({ id: 'id', partitions: [{}, {}] }),
    metadata: { forget: () => undefined },
    retrying: (attempt: () => Promise<unknown>) => attempt(),
    producer: () => ({ send }),
  } as unknown as Client
  const shared = { outage: new Outage({ limitMs: () => 0 }), warnings: new LastWarning() }
  const writer = new RecordWriter(client, 't', { acks: 'all', compression: 'none', batchSize, ...shared })
  return { writer, taken }
}

const entries = (values: readonly string[], firstLine = 1) =>
  values.map((value, index) => ({ record: { value }, line: firstLine + index }))

it('sends records in order, in groups of up to the batch size', async () => {
  const { writer, taken } = writerTo({ batchSize: 2 })
  await writer.write(entries(['a', 'b', 'c']))
  await writer.write(entries(['d'], 4))
  await writer.flush()
  expect(taken).toEqual([['a', 'b'], ['c'], ['d']])
  expect([writer.writtenCount, writer.waitingLines]).toEqual([4, []])
})

it('reports the rejected line, tracks which others were written, and sends no more', async () => {
  const { writer, taken } = writerTo({ rejected: ['much'] })
  await writer.write(entries(['a', 'much', 'b']))
  await expect(writer.flush()).rejects.toThrow('line 2 has 4 bytes, more than max.message.bytes of t allows')
  await writer.write(entries(['c', 'd'], 4))
  await expect(writer.flush()).rejects.toThrow('line 2')
  expect(taken).toEqual([['a', 'b']])
  expect([writer.writtenCount, writer.waitingLines]).toEqual([2, [2, 4, 5]])
})

it('writes the records before one whose partition does not exist', async () => {
  const { writer, taken } = writerTo({})
  await writer.write([...entries(['a']), { record: { value: 'b', partition: 2 }, line: 2 }, ...entries(['c'], 3)])
  await expect(writer.flush()).rejects.toThrow('line 2: t has partitions 0 to 1, not 2')
  expect(taken).toEqual([['a']])
  expect(writer.waitingLines).toEqual([2, 3])
})

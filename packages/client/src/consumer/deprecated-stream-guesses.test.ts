import { PassThrough, Readable, Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { heartbeatApi } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { createReadStream } from '../node-streams.ts'
import { play, t0 } from '../testing/consumer-scene.ts'
import type { Consumer } from './consumer.ts'
import type { ConsumedRecord } from './records/consumed-record.ts'

const values = [...'abcdef']
const manual = { enableAutoCommit: false }
const pollOffsets = async (consumer: Consumer) => (await consumer.poll()).map(({ offset }) => offset)

async function exitAt(consumer: Consumer, offset: number): Promise<void> {
  for await (const record of consumer) if (record.offset === offset) break
}

const readToEnd: Record<string, (consumer: Consumer, see: (record: ConsumedRecord) => void) => Promise<void>> = {
  async loop(consumer, see) {
    for await (const record of consumer) see(record)
  },
  async batches(consumer, see) {
    for await (const batch of consumer.batches()) batch.records.forEach(see)
  },
  async poll(consumer, see) {
    for (const _ of [1, 2]) (await consumer.poll()).forEach(see)
  },
  run: (consumer, eachRecord) => consumer.run({ eachRecord }),
}

describe.each(Object.keys(readToEnd))('%s after a loop that has exited', (way) => {
  it.each([
    [false, [3, 4, 5], 2, 1],
    [true, [2, 3, 4, 5], 6, 0],
  ])(
    'commits no unprocessed record with redeliverUnprocessed=%s',
    (redeliverUnprocessed, offsets, committed, warningCount) =>
      play(async ({ stub, consume, sleep, warnings }) => {
        stub.append('t', 0, values)
        const consumer = consume({ redeliverUnprocessed })
        await exitAt(consumer, 2)
        const seen: number[] = []
        const reading = readToEnd[way]!(consumer, ({ offset }) => void seen.push(offset))
        await sleep(11_000)
        await Promise.all([consumer.close(), reading])
        expect([seen, stub.committed.get('0 t'), warnings.length]).toEqual([offsets, committed, warningCount])
      }),
  )
})

it.each<[string, (consumer: Consumer) => Promise<void>, number]>([
  ['commit()', (consumer) => consumer.commit(), 6],
  ['a commit of the whole batch', (consumer) => consumer.commit({ ...t0, offset: 6 }), 6],
  ['a commit of a part', (consumer) => consumer.commit({ ...t0, offset: 2 }), 2],
  ['assign', (consumer) => consumer.assign([t0]), 0],
])('commits an abandoned batch as far as %s confirms it', async (_name, act, committed) => {
  for (const isLate of [false, true]) {
    await play(async ({ stub, consume }) => {
      stub.append('t', 0, values)
      const consumer = consume({ topics: undefined })
      await consumer.assign([t0])
      for await (const _batch of consumer.batches()) break
      if (isLate) await consumer.poll()
      await act(consumer)
      await consumer.poll()
      await consumer.close()
      expect(stub.committed.get('0 t')).toBe(committed)
    })
  }
})

it('skips a failed record after a seek', () =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, values)
    expect(() => consume({ redeliverUnprocessed: 'true' as never })).toThrow('expected a boolean')
    const consumer = consume({ redeliverUnprocessed: true })
    await exitAt(consumer, 2)
    await consumer.seek(t0, 3)
    expect(await pollOffsets(consumer)).toEqual([3, 4, 5])
  }))

it('takes no record for a loop that has ended while it waited', () =>
  play(async ({ stub, consume, sleep }) => {
    const consumer = consume()
    const iterator = consumer[Symbol.asyncIterator]()
    const waiting = iterator.next()
    await sleep(100)
    await iterator.return!()
    stub.append('t', 0, ['a'])
    expect([(await waiting).done, await pollOffsets(consumer)]).toEqual([true, [0]])
  }))

describe('a read stream', () => {
  const slowly = (store: (record: ConsumedRecord) => Promise<void>) =>
    new Writable({ objectMode: true, write: (record, _encoding, done) => void store(record).then(() => done(), done) })

  it.each([
    ['commit(record)', createReadStream, 2],
    ['commit(record)', Readable.from, 2],
    ['commit()', createReadStream, 2],
    ['commit()', Readable.from, 0],
    ['commit()', (consumer: Consumer) => createReadStream(consumer, { highWaterMark: 16 }), 2],
  ])('delivers its buffered records again after a failure, with %s', (call, open, committed) =>
    play(async ({ stub, consume, sleep }) => {
      stub.append('t', 0, values)
      const consumer = consume(manual)
      const target = slowly(async (record) => {
        await sleep(10)
        if (record.offset === 2) throw new Error('the database is down')
        await consumer.commit(call === 'commit()' ? undefined : record)
      })
      await expect(pipeline(open(consumer), target)).rejects.toThrow('is down')
      await consumer.commit()
      expect([stub.committed.get('0 t'), (await pollOffsets(consumer))[0]]).toEqual([committed, committed])
    }),
  )

  it.each([
    ['the current record in a Writable', 0, [1, 2, 3, 4, 5, 6]],
    ['nothing after a Transform', 1, [0, 0, 0, 0, 0, 0]],
  ])('commits %s with commit()', (_name, length, expected) =>
    play(async ({ stub, consume, sleep }) => {
      stub.append('t', 0, values)
      const consumer = consume(manual)
      const committed: unknown[] = []
      const target = slowly(async () => {
        await consumer.commit()
        committed.push(stub.committed.get('0 t'))
      })
      const stages = Array.from({ length }, () => new PassThrough({ objectMode: true }))
      const reading = pipeline([createReadStream(consumer), ...stages, target])
      await sleep(5_000)
      await Promise.all([consumer.close(), reading])
      expect(committed).toEqual(expected)
    }),
  )

  async function* pass(records: AsyncIterable<ConsumedRecord>) {
    for await (const record of records) yield record
  }

  describe.each<[string, boolean, number, (consumer: Consumer, store: Parameters<typeof slowly>[0]) => Promise<void>]>([
    ['Readable.from and auto-commit', true, 0, (consumer, store) => pipeline(Readable.from(consumer), slowly(store))],
    ['pipeline and auto-commit', true, 0, (consumer, store) => pipeline(consumer, slowly(store))],
    [
      'a loop and auto-commit',
      true,
      2,
      async (consumer, store) => {
        for await (const record of Readable.from(consumer)) await store(record)
      },
    ],
    [
      'commit() after a generator',
      false,
      0,
      (consumer, store) => pipeline(createReadStream(consumer), pass, slowly(store)),
    ],
  ])('with %s', (_name, enableAutoCommit, resumesAt, read) => {
    it.each(['poll', 'close'])('takes its commits back after a failure, before a %s', (next) =>
      play(async ({ stub, consume, sleep }) => {
        stub.append('t', 0, [...'x'.repeat(40)])
        const consumer = consume({ enableAutoCommit })
        const failure = read(consumer, async ({ offset }) => {
          await sleep(6_000)
          if (offset === 2) throw new Error('the database is down')
          if (!enableAutoCommit) await consumer.commit()
        })
        await expect(failure).rejects.toThrow('is down')
        if (next === 'close') await consumer.close()
        else expect((await pollOffsets(consumer))[0]).toBe(resumesAt)
        expect(stub.committed.get('0 t')).toBe(resumesAt)
      }),
    )

    it('commits every record if nothing fails', () =>
      play(async ({ stub, consume, sleep }) => {
        stub.append('t', 0, values)
        const consumer = consume({ enableAutoCommit })
        const reading = read(consumer, () => (enableAutoCommit ? sleep(1) : consumer.commit()))
        await sleep(11_000)
        await Promise.all([consumer.close(), reading])
        expect(stub.committed.get('0 t')).toBe(6)
      }))
  })

  it('commits exactly the current record with commit() if nothing buffers', () =>
    play(async ({ stub, consume, sleep }) => {
      stub.append('t', 0, values)
      const consumer = consume(manual)
      for await (const { offset } of createReadStream(consumer)) {
        await sleep(10)
        await consumer.commit()
        expect(stub.committed.get('0 t')).toBe(offset + 1)
        if (offset === 5) break
      }
    }))

  it('neither fails nor commits for the buffered records of a revoked partition', () =>
    play(async ({ stub, consume, sleep, respond }) => {
      stub.append('t', 0, values)
      const consumer = consume(manual)
      for await (const record of createReadStream(consumer, { highWaterMark: 16 })) {
        respond(heartbeatApi, 'REBALANCE_IN_PROGRESS')
        stub.committed.set('0 t', 6)
        await sleep(4_000)
        await consumer.commit(record)
        expect(() => consumer.resolveOffsets([record])).toThrow('has lost t-0')
        break
      }
      expect(stub.committed.get('0 t')).toBe(6)
    }))

  describe.each<[string, (consumer: Consumer, target: Writable, signal: AbortSignal) => Promise<void>]>([
    ['Readable.from', (consumer, target, signal) => pipeline(Readable.from(consumer), target, { signal })],
    ['pipeline', (consumer, target, signal) => pipeline(consumer, target, { signal })],
    ['a generator', (consumer, target, signal) => pipeline(consumer, pass, target, { signal })],
  ])('with auto-commit and %s', (_name, read) => {
    it.each(['kill', 'abort', 'failure', 'close'])('has not committed its full buffers at a %s', (end) =>
      play(async ({ stub, consume, sleep }) => {
        stub.append('t', 0, [...'x'.repeat(2_500)])
        const consumer = consume()
        const stop = new AbortController()
        const target = slowly(({ offset }) => (offset < 2_200 ? Promise.resolve() : new Promise(() => {})))
        const reading = Promise.allSettled([read(consumer, target, stop.signal)])
        await sleep(60_000)
        if (end === 'abort') stop.abort()
        if (end === 'failure') target.destroy(new Error('the database is down'))
        if (end === 'abort' || end === 'failure') await reading
        if (end !== 'kill') await consumer.close()
        expect(stub.committed.get('0 t')).toSatisfy((offset: number) => offset > 0 && offset <= 2_200)
      }),
    )

    it('commits the latest records once it has been idle', () =>
      play(async ({ stub, consume, sleep }) => {
        stub.append('t', 0, values)
        const consumer = consume({ maxPollIntervalMs: 20_000 })
        const reading = read(
          consumer,
          slowly(() => sleep(1)),
          new AbortController().signal,
        )
        await sleep(26_000)
        expect(stub.committed.get('0 t')).toBe(6)
        await Promise.all([consumer.close(), reading])
      }))
  })

  it('warns if a generator passes the records of a consumer to a stream', () =>
    play(async ({ consume, sleep, warnings }) => {
      const consumer = consume()
      const reading = pipeline(
        consumer,
        pass,
        slowly(() => sleep(1)),
      )
      await sleep(100)
      await Promise.all([consumer.close(), reading])
      expect(warnings).toMatchObject([{ message: expect.stringContaining('autoCommitMarks') }])
    }))

  it('warns if Node.js reads a consumer with auto-commit', () =>
    play(async ({ consume, warnings }) => {
      Readable.from(consume())
      expect(warnings).toMatchObject([{ message: expect.stringContaining('autoCommitMarks') }])
    }))
})

describe.each([true, false])('a generator in a pipeline with enableAutoCommit=%s', (enableAutoCommit) => {
  it.each(['before its break', 'after the pipeline'])('keeps a commit %s', (when) =>
    play(async ({ stub, consume }) => {
      stub.append('t', 0, values)
      const consumer = consume({ enableAutoCommit })
      async function* takeThree() {
        for await (const record of consumer) {
          yield record
          if (record.offset < 2) continue
          if (when === 'before its break') await consumer.commit()
          break
        }
      }
      await pipeline(takeThree, new PassThrough({ objectMode: true }).resume())
      if (when === 'after the pipeline') await consumer.commit()
      await consumer.close()
      expect(stub.committed.get('0 t')).toBe(3)
    }),
  )
})

it.each(['before', 'after'])('commits up to the record at which a generator breaks %s its yield', (when) =>
  play(async ({ stub, consume }) => {
    stub.append('t', 0, values)
    const consumer = consume()
    async function* takeSome() {
      for await (const record of consumer) {
        if (record.offset === 3 && when === 'before') break
        yield record
        if (record.offset === 3) break
      }
    }
    await pipeline(takeSome, new PassThrough({ objectMode: true }).resume())
    await consumer.close()
    expect(stub.committed.get('0 t')).toBe(3)
  }),
)

import { KafkaError } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { ORDERS, TransactionScene } from './testing/transaction-scene.ts'
import { newTransaction } from './transaction.ts'
import { transactionRecord } from './transaction-records.ts'

const failed = (errorName: string) => ({ kind: 'failed', errorName })
const done = (producerId: number, producerEpoch: number) => ({ kind: 'done', producerId, producerEpoch })
const scene = (body: (scene: TransactionScene) => Promise<void>, config = {}) => new TransactionScene(config).run(body)

describe('InitProducerId', () => {
  it('returns a producer id, and a higher epoch each time', () =>
    scene(async (on) => {
      expect(await on.begin()).toEqual(done(1000, 0))
      expect(await on.begin()).toEqual(done(1000, 1))
      await on.reload()
      expect(await on.begin()).toEqual(done(1000, 2))
      expect(await on.begin({ transactionalId: 'other' })).toEqual(done(1001, 0))
    }))

  it('requires a transactional id and a timeout that the broker allows', () =>
    scene(async (on) => {
      expect(await on.begin({ transactionalId: '' })).toEqual(failed('INVALID_REQUEST'))
      for (const timeoutMs of [0, -1, 900_001]) {
        expect(await on.begin({ timeoutMs })).toEqual(failed('INVALID_TRANSACTION_TIMEOUT'))
      }
      expect(await on.begin({ timeoutMs: 900_000 })).toEqual(done(1000, 0))
    }))

  it('returns CONCURRENT_TRANSACTIONS while a transition is uncommitted', () =>
    scene(async (on) => {
      await on.begin()
      on.log.isHeld = true
      const first = on.begin()
      const second = on.begin()
      on.log.release()
      expect(await Promise.all([first, second])).toEqual([done(1000, 1), failed('CONCURRENT_TRANSACTIONS')])
    }))

  it('bumps the epoch of a producer after an error, and allows a retry after a lost response', () =>
    scene(async (on) => {
      const expected = await on.producer()
      expect(await on.begin({ expected })).toEqual(done(1000, 1))
      expect(await on.begin({ expected })).toEqual(done(1000, 1))
      // Another producer takes over the transactional id.
      expect(await on.begin()).toEqual(done(1000, 2))
      expect(await on.begin({ expected })).toEqual(failed('PRODUCER_FENCED'))
      expect(await on.begin({ expected: { producerId: 5, producerEpoch: 2 } })).toEqual(failed('PRODUCER_FENCED'))
    }))

  it('returns a new producer id when the epochs are exhausted', () =>
    scene(async (on) => {
      await exhaust(on)
      const expected = { producerId: 1000, producerEpoch: 32_766 }
      expect(await on.begin({ expected })).toEqual(done(1001, 0))
      // The retry has the old producer id and its last epoch.
      expect(await on.begin({ expected })).toEqual(done(1001, 0))
      expect(await on.begin()).toEqual(done(1001, 1))
    }))

  it.each([1, 2])('aborts an open transaction before it succeeds, with transaction version %i', (transactionVersion) =>
    scene(
      async (on) => {
        const old = await on.producer()
        await on.add(old)
        expect(await on.begin()).toEqual(failed('CONCURRENT_TRANSACTIONS'))
        expect(on.wanted).toMatchObject([{ producerEpoch: 1, result: 'ABORT', partitions: ORDERS }])
        expect(on.wanted[0]!.raisesEpoch).toBe(transactionVersion === 2)
        expect(await on.begin()).toEqual(failed('CONCURRENT_TRANSACTIONS'))
        await on.writeMarkers()
        expect(await on.state()).toBe('CompleteAbort')
        expect(await on.begin()).toEqual(done(1000, 2))
        expect(await on.add(old)).toBe('PRODUCER_FENCED')
        expect(await on.end(old)).toEqual(failed('PRODUCER_FENCED'))
      },
      { transactionVersion },
    ),
  )
})

describe('a transaction', () => {
  it('commits, and the next one has a new epoch', () =>
    scene(async (on) => {
      const one = await on.producer()
      expect(await on.add(one)).toBe('NONE')
      expect(await on.state()).toBe('Ongoing')
      const two = await on.end(one)
      expect(two).toEqual(done(1000, 1))
      expect(await on.state()).toBe('PrepareCommit')
      expect(on.wanted).toEqual([
        {
          transactionalId: 't',
          producerId: 1000,
          producerEpoch: 1,
          result: 'COMMIT',
          partitions: ORDERS,
          raisesEpoch: true,
        },
      ])
      expect(await on.add({ producerId: 1000, producerEpoch: 1 })).toBe('CONCURRENT_TRANSACTIONS')
      await on.writeMarkers()
      expect(await on.describe()).toMatchObject({ state: 'CompleteCommit', producerEpoch: 1, partitions: new Map() })
      expect(await on.add({ producerId: 1000, producerEpoch: 1 })).toBe('NONE')
    }))

  it('keeps its epoch for an older client, whose retry gets the same response', () =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer, ORDERS, 0)
      expect(await on.end(producer, 'COMMIT', 0)).toEqual(done(1000, 0))
      expect(on.wanted).toMatchObject([{ producerEpoch: 0, raisesEpoch: false }])
      expect(await on.end(producer, 'COMMIT', 0)).toEqual(failed('CONCURRENT_TRANSACTIONS'))
      await on.writeMarkers()
      expect(await on.end(producer, 'COMMIT', 0)).toEqual(done(1000, 0))
      expect(await on.end(producer, 'ABORT', 0)).toEqual(failed('INVALID_TXN_STATE'))
    }))

  it.each(['COMMIT', 'ABORT'] as const)('accepts a retry of %s, but not the opposite result', (result) =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer)
      await on.end(producer, result)
      expect(await on.end(producer, result)).toEqual(failed('CONCURRENT_TRANSACTIONS'))
      await on.writeMarkers()
      expect(await on.end(producer, result)).toEqual(done(1000, 1))
      const contrary = result === 'COMMIT' ? 'ABORT' : 'COMMIT'
      expect(await on.end(producer, contrary)).toEqual(failed('INVALID_TXN_STATE'))
    }),
  )

  it('may be aborted before it has begun, but not committed', () =>
    scene(async (on) => {
      const producer = await on.producer()
      expect(await on.end(producer, 'COMMIT')).toEqual(failed('INVALID_TXN_STATE'))
      expect(await on.end(producer, 'ABORT', 0)).toEqual(failed('INVALID_TXN_STATE'))
      expect(await on.end(producer, 'ABORT')).toEqual(done(1000, 1))
      await on.writeMarkers()
      const next = { producerId: 1000, producerEpoch: 1 }
      expect(await on.end(next, 'ABORT')).toEqual(done(1000, 2))
      await on.writeMarkers()
      expect(await on.describe()).toMatchObject({ state: 'CompleteAbort', producerEpoch: 2 })
    }))

  it('rejects other producer ids and epochs', () =>
    scene(async (on) => {
      const producer = await on.producer()
      const other = { producerId: 5, producerEpoch: 0 }
      expect(await on.add(other)).toBe('INVALID_PRODUCER_ID_MAPPING')
      expect(await on.end(other)).toEqual(failed('INVALID_PRODUCER_ID_MAPPING'))
      expect(await on.add(producer, ORDERS, 2, 'unknown')).toBe('INVALID_PRODUCER_ID_MAPPING')
      expect(await on.add(producer, ORDERS, 2, '')).toBe('INVALID_REQUEST')
      const later = { producerId: 1000, producerEpoch: 9 }
      expect(await on.add(later)).toBe('PRODUCER_FENCED')
      expect(await on.end(later)).toEqual(failed('PRODUCER_FENCED'))
    }))

  it('continues with a new producer id when its epochs are exhausted', () =>
    scene(async (on) => {
      await exhaust(on)
      const last = { producerId: 1000, producerEpoch: 32_766 }
      expect(await on.add(last)).toBe('NONE')
      expect(await on.end(last)).toEqual(done(1001, 0))
      expect(on.wanted).toMatchObject([{ producerId: 1000, producerEpoch: 32_767 }])
      await on.reload()
      await on.writeMarkers()
      expect(await on.end(last)).toEqual(done(1001, 0))
      expect(await on.add({ producerId: 1001, producerEpoch: 0 })).toBe('NONE')
    }))

  it('verifies which partitions belong to it', () =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer)
      const verify = (epoch: number, partitions: number[]) =>
        on.operate((shard) =>
          shard.verifyPartitions({
            transactionalId: 't',
            producerId: 1000,
            producerEpoch: epoch,
            partitions: [{ topic: 'orders', partitions }],
          }),
        )
      expect(await verify(0, [0, 5])).toEqual([['NONE', 'TRANSACTION_ABORTABLE']])
      expect(await verify(1, [0])).toEqual([['PRODUCER_FENCED']])
      await on.end(producer, 'COMMIT', 0)
      expect(await verify(0, [0])).toEqual([['CONCURRENT_TRANSACTIONS']])
      await on.writeMarkers()
      expect(await verify(0, [0])).toEqual([['TRANSACTION_ABORTABLE']])
    }))

  it('accepts partitions while others are uncommitted, and responds only when all are committed', () =>
    scene(async (on) => {
      const producer = await on.producer()
      const more = [{ topic: 'payments', partitions: [3] }]
      const responses: string[] = []
      on.log.isHeld = true
      const adding = [ORDERS, more, more].map(async (partitions) => responses.push(await on.add(producer, partitions)))
      const ending = on.end(producer)
      await Promise.resolve()
      expect(on.shard!.isOpenFor({ transactionalId: 't', ...producer, partitions: more })).toBe(false)
      expect(responses).toEqual([])
      on.log.release()
      await Promise.all(adding)
      expect(responses).toEqual(['NONE', 'NONE', 'NONE'])
      expect(await ending).toEqual(failed('CONCURRENT_TRANSACTIONS'))
      await on.reload()
      await on.end(producer)
      expect(on.wanted).toMatchObject([{ partitions: [...ORDERS, ...more] }])
    }))

  it('is open for writes from its commit to the log until EndTxn', () =>
    scene(async (on) => {
      const producer = await on.producer()
      const request = { transactionalId: 't', ...producer, partitions: ORDERS }
      on.log.isHeld = true
      const adding = on.add(producer)
      expect(on.shard!.isOpenFor(request)).toBe(false)
      on.log.release()
      await adding
      expect(on.shard!.isOpenFor(request)).toBe(true)
      expect(on.shard!.isOpenFor({ ...request, producerEpoch: 1 })).toBe(false)
      expect(on.shard!.isOpenFor({ ...request, partitions: [{ topic: 'orders', partitions: [9] }] })).toBe(false)
      const ending = on.end(producer, 'COMMIT', 0)
      expect(on.shard!.isOpenFor(request)).toBe(false)
      await ending
    }))
})

describe('timeouts', () => {
  it('abort a slow transaction, and let the producer continue with a new epoch', () =>
    scene(async (on) => {
      const slow = await on.producer({ timeoutMs: 5_000 })
      await on.add(slow)
      await on.world.sleep(4_000)
      expect(await on.state()).toBe('Ongoing')
      await on.world.sleep(16_000)
      expect(on.wanted).toMatchObject([{ producerEpoch: 1, result: 'ABORT', partitions: ORDERS }])
      await on.writeMarkers()
      expect(await on.end(slow)).toEqual(failed('INVALID_TXN_STATE'))
      expect(await on.add(slow)).toBe('PRODUCER_FENCED')
      expect(await on.begin({ expected: slow })).toMatchObject({ kind: 'done', producerId: 1000 })
    }))

  it('do not apply to a two-phase commit transaction', { tags: 'slow' }, () =>
    scene(async (on) => {
      const producer = await on.producer({ timeoutMs: 'unlimited' })
      await on.add(producer)
      expect(await on.describe()).toMatchObject({ timeoutMs: 2_147_483_647 })
      await on.world.sleep(30 * 24 * 3_600_000)
      expect(await on.state()).toBe('Ongoing')
      expect(await on.end(producer)).toMatchObject({ kind: 'done' })
    }),
  )

  it('expire unused transactional ids', () =>
    scene(async (on) => {
      await on.begin()
      await on.world.sleep(8 * 86_400_000)
      expect(await on.describe()).toBeUndefined()
      await on.reload()
      expect(await on.describe()).toBeUndefined()
      expect(await on.begin()).toEqual(done(1001, 0))
    }))
})

describe('a reloaded coordinator', () => {
  it.each(['COMMIT', 'ABORT'] as const)('completes a prepared transaction: %s', (result) =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer)
      await on.end(producer, result)
      const asked = on.wanted.slice()
      await on.reload()
      expect(on.abandonCount).toBe(1)
      expect(on.wanted).toEqual(asked)
      await on.writeMarkers()
      expect(await on.state()).toBe(result === 'COMMIT' ? 'CompleteCommit' : 'CompleteAbort')
      await on.reload()
      expect(on.wanted).toEqual([])
    }),
  )

  it('leaves an undecided transaction open', () =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer)
      await on.reload()
      expect(on.wanted).toEqual([])
      expect(await on.end(producer)).toEqual(done(1000, 1))
    }))
})

describe('races and failed writes', () => {
  it('a delayed EndTxn does not end the next transaction', () =>
    scene(async (on) => {
      const one = await on.producer()
      await on.add(one)
      await on.end(one)
      await on.writeMarkers()
      const two = { producerId: 1000, producerEpoch: 1 }
      await on.add(two)
      for (const result of ['COMMIT', 'ABORT'] as const) {
        expect(await on.end(one, result)).toEqual(failed('PRODUCER_FENCED'))
      }
      expect(await on.state()).toBe('Ongoing')
    }))

  it('a completion is written once', () =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer)
      await on.end(producer)
      const [end] = on.wanted
      const before = on.log.endOffset
      await Promise.all([1, 2].map(() => on.operate((shard) => shard.complete(end!))))
      expect(on.log.endOffset).toBe(before + 1)
      const next = { producerId: 1000, producerEpoch: 1 }
      await on.add(next)
      await on.operate((shard) => shard.complete(end!))
      await on.end(next)
      await on.operate((shard) => shard.complete(end!))
      expect(await on.state()).toBe('PrepareCommit')
    }))

  it.each([1, 2])('a failed write does not bump the epoch, with transaction version %i', (transactionVersion) =>
    scene(
      async (on) => {
        const producer = await on.producer()
        await on.add(producer)
        for (let attempt = 0; attempt < 3; attempt += 1) {
          on.log.failNext('NOT_ENOUGH_REPLICAS')
          await expect(on.begin()).rejects.toBeInstanceOf(KafkaError)
          await on.world.sleep(250)
          expect(on.wanted).toEqual([])
        }
        expect(await on.describe()).toMatchObject({ state: 'Ongoing', producerEpoch: 0 })
        expect((await on.end(producer)).kind).toBe('done')
      },
      { transactionVersion },
    ),
  )

  it('an EndTxn whose write failed requests no markers, and can be retried', () =>
    scene(async (on) => {
      const producer = await on.producer()
      await on.add(producer)
      on.log.failNext('NOT_LEADER_OR_FOLLOWER')
      await expect(on.end(producer)).rejects.toMatchObject({ errorName: 'NOT_COORDINATOR' })
      await on.world.sleep(1)
      expect(on.wanted).toEqual([])
      expect(on.abandonCount).toBe(1)
      expect(await on.end(producer, 'ABORT')).toEqual(done(1000, 1))
    }))

  it('adding more partitions than fit into a record is rejected, and the transaction stays usable', () =>
    scene(async (on) => {
      const producer = await on.producer()
      on.log.batchesMax = 1_000
      const partitions = Array.from({ length: 1_000 }, (_, index) => index)
      expect(await on.add(producer, [{ topic: 'orders', partitions }])).toBe('UNKNOWN_SERVER_ERROR')
      expect(await on.add(producer)).toBe('NONE')
    }))
})

describe('ListTransactions', () => {
  it('filters by state, producer id and duration', () =>
    scene(async (on) => {
      const list = (states: string[], producerIds: number[] = [], durationMs = -1) =>
        on
          .operate((shard) => shard.list({ states, producerIds, durationMs }))
          .then((found) => found.map(({ transactionalId }) => transactionalId))
      await on.begin({ transactionalId: 'idle' })
      await on.add(await on.producer())
      expect(await list([])).toEqual(['idle', 't'])
      expect(await list(['Ongoing', 'nonsense'])).toEqual(['t'])
      expect(await list(['nonsense'])).toEqual([])
      expect(await list([], [1000])).toEqual(['idle'])
      await on.world.sleep(1_000)
      expect(await list(['Ongoing'], [], 999)).toEqual(['t'])
      expect(await list(['Ongoing'], [], 5_000)).toEqual([])
    }))
})

describe('a timeout', () => {
  const last = { producerId: 1000, producerEpoch: 32_766 }

  it.each(['abort', 'initialize'])('in the last epoch leads to a new producer id at the next %s', (step) =>
    scene(async (on) => {
      await exhaust(on)
      await on.add(last)
      await on.world.sleep(80_000)
      await on.writeMarkers()
      expect(await on.add({ ...last, producerEpoch: 32_767 })).toBe('PRODUCER_FENCED')
      for (const _attempt of [1, 2]) {
        expect(await (step === 'abort' ? on.end(last, 'ABORT') : on.begin({ expected: last }))).toEqual(done(1001, 0))
        await on.writeMarkers()
      }
      expect(await on.add({ producerId: 1001, producerEpoch: 0 })).toBe('NONE')
    }),
  )

  it.each([
    [-6, false],
    [-6, true],
    [6, false],
  ])('ignores a clock step of %i hours (reloaded: %s)', (hours, isReloaded) =>
    scene(async (on) => {
      await on.add(await on.producer())
      on.node.time.jump(hours * 3_600_000)
      if (isReloaded) await on.reload()
      await on.world.sleep(50_000)
      expect(await on.state()).toBe('Ongoing')
      await on.world.sleep(30_000)
      expect(await on.state()).toBe('PrepareAbort')
    }),
  )
})

/** Sets up a producer with the highest epoch that a client can get. */
async function exhaust(on: TransactionScene): Promise<void> {
  const transaction = { ...newTransaction('t', (await on.producer()).producerId, 60_000), producerEpoch: 32_766 }
  await on.operate(() => ({ records: [transactionRecord(transaction, 2)], response: undefined }))
  await on.reload()
}

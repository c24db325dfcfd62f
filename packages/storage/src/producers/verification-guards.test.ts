import { World } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import type { PartitionLog } from '../partition/partition-log.ts'
import { fromClient, openTestLog, type TestEnvironment, testBatch, testEnvironment } from '../testing/test-logs.ts'
import { appendMarker, testMarker } from '../testing/transactions.ts'
import { IN_OPEN_TRANSACTION, NO_GUARD, VerificationGuards } from './verification-guards.ts'

const PRODUCER = { producerId: 7, producerEpoch: 0, baseSequence: 0 }

interface Subject {
  readonly log: PartitionLog
  readonly world: World
  readonly environment: TestEnvironment
}

async function withLog(body: (subject: Subject) => Promise<void>): Promise<void> {
  const world = new World(7)
  const environment = testEnvironment(world.node('a').platform)
  await world.run(async () => body({ log: await openTestLog(environment), world, environment }), {
    limitMs: 604_800_000,
  })
}

async function append(log: PartitionLog, guard: number | undefined, producer = PRODUCER): Promise<string> {
  const batch = testBatch(1, { ...producer, isTransactional: true })
  return (await log.append(batch, { leaderEpoch: 0, origin: 'client', guard })).errorName
}

describe('a verified batch', () => {
  it.each<[string, string, (subject: Subject, guard: number) => unknown]>([
    ['nothing', 'NONE', () => undefined],
    ['the marker of its transaction', 'TRANSACTION_ABORTABLE', ({ log }) => appendMarker(log, 'ABORT', 7)],
    ['the marker of another producer', 'NONE', ({ log }) => appendMarker(log, 'ABORT', 8)],
    [
      'the marker, and another verification',
      'TRANSACTION_ABORTABLE',
      async ({ log }, guard) => {
        await appendMarker(log, 'ABORT', 7)
        expect(log.beginVerification(PRODUCER)).not.toBe(guard)
      },
    ],
    [
      'the marker from the leader, while this broker followed',
      'TRANSACTION_ABORTABLE',
      ({ log }) => log.appendAsFollower(testMarker('ABORT', 7)),
    ],
    [
      'a truncation',
      'TRANSACTION_ABORTABLE',
      async ({ log }) => {
        await log.append(testBatch(1), { leaderEpoch: 0, origin: 'client' })
        await log.truncateTo(0)
      },
    ],
    [
      'more time than producers are remembered for',
      'TRANSACTION_ABORTABLE',
      async ({ log, world, environment }) => {
        await world.sleep(environment.config.producerIdExpirationMs)
        log.removeExpiredProducers()
      },
    ],
    [
      'a little less time',
      'NONE',
      async ({ log, world, environment }) => {
        await world.sleep(environment.config.producerIdExpirationMs - 1)
        log.removeExpiredProducers()
      },
    ],
  ])('after %s: %s', async (_, expected, between) =>
    withLog(async (subject) => {
      const { log } = subject
      const guard = log.beginVerification(PRODUCER)
      await between(subject, guard)
      const endOffset = log.logEndOffset
      expect(await append(log, guard)).toBe(expected)
      expect(log.logEndOffset).toBe(expected === 'NONE' ? endOffset + 1 : endOffset)
    }),
  )

  it('is rejected after an earlier marker that is not written yet', () =>
    withLog(async ({ log }) => {
      const guard = log.beginVerification(PRODUCER)
      const [, errorName] = await Promise.all([appendMarker(log, 'COMMIT', 7), append(log, guard)])
      expect(errorName).toBe('TRANSACTION_ABORTABLE')
    }))

  it('needs no guard while its transaction is open, but needs one afterwards', () =>
    withLog(async ({ log }) => {
      expect(await append(log, log.beginVerification(PRODUCER))).toBe('NONE')
      const next = { ...PRODUCER, baseSequence: 1 }
      expect(log.beginVerification(next)).toBe(IN_OPEN_TRANSACTION)
      expect(await append(log, IN_OPEN_TRANSACTION, next)).toBe('NONE')
      expect(log.beginVerification({ ...next, producerEpoch: 1 })).toBeGreaterThan(IN_OPEN_TRANSACTION)
      await appendMarker(log, 'COMMIT', 7)
      expect(await append(log, IN_OPEN_TRANSACTION, { ...PRODUCER, baseSequence: 2 })).toBe('TRANSACTION_ABORTABLE')
      expect(log.beginVerification(next)).toBeGreaterThan(IN_OPEN_TRANSACTION)
    }))

  it('is not checked if it has no guard or is not transactional', () =>
    withLog(async ({ log }) => {
      const plain = testBatch(1, { ...PRODUCER, producerId: 8 })
      expect(await append(log, undefined)).toBe('NONE')
      expect((await log.append(plain, { leaderEpoch: 0, origin: 'client', guard: NO_GUARD })).errorName).toBe('NONE')
    }))

  it('is accepted even after a verification attempt with a later epoch that the coordinator rejected', () =>
    withLog(async ({ log }) => {
      log.beginVerification({ ...PRODUCER, producerEpoch: 5 })
      expect(await append(log, log.beginVerification(PRODUCER))).toBe('NONE')
    }))

  it('is reported as a duplicate or out of order before its guard is checked', () =>
    withLog(async ({ log }) => {
      await append(log, undefined)
      await appendMarker(log, 'COMMIT', 7)
      expect(await append(log, NO_GUARD)).toBe('NONE')
      expect(await append(log, NO_GUARD, { ...PRODUCER, baseSequence: 5 })).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    }))

  it('of an unknown producer cannot overtake an earlier batch that is being verified', () =>
    withLog(async ({ log }) => {
      const [first, second] = [4, 5].map((baseSequence) => ({ ...PRODUCER, baseSequence })) as [
        typeof PRODUCER,
        typeof PRODUCER,
      ]
      log.beginVerification(first)
      const guard = log.beginVerification(second)
      // Only a log that has had records accepts a producer that starts above sequence 0.
      await log.append(testBatch(1), fromClient)
      expect(await append(log, guard, second)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
      expect(await append(log, guard, first)).toBe('NONE')
      expect(await append(log, IN_OPEN_TRANSACTION, second)).toBe('NONE')
    }))
})

describe('a guard of transaction version 2', () => {
  const next = { ...PRODUCER, producerEpoch: 1, raisesEpoch: true }
  const end = (log: PartitionLog, producerEpoch: number) => appendMarker(log, 'COMMIT', 7, { producerEpoch })

  it('survives a late batch and the marker of the previous transaction', () =>
    withLog(async ({ log }) => {
      await append(log, undefined)
      const guard = log.beginVerification(next)
      expect(await append(log, IN_OPEN_TRANSACTION, { ...PRODUCER, baseSequence: 1 })).toBe('NONE')
      await end(log, 1)
      expect(await append(log, guard, next)).toBe('NONE')
    }))

  it('admits nothing after the marker of its own transaction', () =>
    withLog(async ({ log }) => {
      const guard = log.beginVerification(next)
      await end(log, 2)
      expect(await append(log, guard, next)).toBe('INVALID_PRODUCER_EPOCH')
    }))

  it('ends with a marker of its epoch if a request of an older version shares it', () =>
    withLog(async ({ log }) => {
      const guard = log.beginVerification({ ...next, raisesEpoch: false })
      log.beginVerification(next)
      await end(log, 1)
      expect(await append(log, guard, next)).toBe('TRANSACTION_ABORTABLE')
    }))
})

it('guards do not survive a restart, so the batch must be verified again', () =>
  withLog(async ({ log, environment }) => {
    const guard = log.beginVerification(PRODUCER)
    await log.append(testBatch(1), { leaderEpoch: 0, origin: 'client' })
    await log.close()
    const again = await openTestLog(environment)
    expect(again.producerCount).toBe(0)
    // A new verification after the restart does not make the old guard valid.
    expect(again.beginVerification(PRODUCER)).not.toBe(guard)
    expect(await append(again, guard)).toBe('TRANSACTION_ABORTABLE')
    await again.close()
  }))

describe('guards', () => {
  it('are shared by all epochs of a producer ID, and track sequences in the newest epoch', () => {
    const guards = new VerificationGuards()
    const guard = guards.begin({ ...PRODUCER, producerEpoch: 1, baseSequence: 4 }, 0)
    const lowestAfter = (producerEpoch: number, baseSequence: number) => {
      expect(guards.begin({ ...PRODUCER, producerEpoch, baseSequence }, 0)).toBe(guard)
      return guards.lowestSequenceOf(7)
    }
    expect([lowestAfter(1, 3), lowestAfter(1, 5), lowestAfter(0, 0), lowestAfter(2, 9)]).toEqual([3, 3, 3, 9])
    expect([guards.holds(7, guard), guards.holds(7, NO_GUARD), guards.holds(8, guard)]).toEqual([true, false, false])
  })

  it('are limited in number, evicting the least recently verified', () => {
    const guards = new VerificationGuards(2)
    const begin = (producerId: number) => guards.begin({ ...PRODUCER, producerId }, 0)
    const [one, two] = [begin(1), begin(2)]
    begin(1)
    const three = begin(3)
    expect(guards.size).toBe(2)
    expect([guards.holds(1, one), guards.holds(2, two), guards.holds(3, three)]).toEqual([true, false, true])
  })

  it('expire oldest first', () => {
    const guards = new VerificationGuards()
    for (const [producerId, nowMs] of [
      [1, 0],
      [2, 10],
      [1, 20],
      [3, 30],
    ] as const)
      guards.begin({ ...PRODUCER, producerId }, nowMs)
    guards.removeExpired(110, 100)
    expect([1, 2, 3].map((producerId) => guards.lowestSequenceOf(producerId))).toEqual([0, undefined, 0])
  })
})

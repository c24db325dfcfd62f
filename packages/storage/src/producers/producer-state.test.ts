import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ProducerState, type SequencedBatch, type TransactionMarker } from './producer-state.ts'
import { IN_OPEN_TRANSACTION, NO_GUARD } from './verification-guards.ts'

function batch(fields: Partial<SequencedBatch> & { count?: number }): SequencedBatch {
  const count = fields.count ?? 10
  const baseSequence = fields.baseSequence ?? 0
  return {
    producerId: 7,
    producerEpoch: 0,
    baseSequence,
    lastSequence: (baseSequence + count - 1) % 2 ** 31,
    lastOffset: count - 1,
    lastOffsetDelta: count - 1,
    maxTimestamp: 1000,
    isTransactional: false,
    ...fields,
  }
}

/** The state after one producer has written `count` batches of ten records in one epoch. */
function stateAfter(count: number, producerEpoch = 0): ProducerState {
  const state = new ProducerState()
  for (let index = 0; index < count; index += 1) {
    state.add(batch({ producerEpoch, baseSequence: index * 10, lastOffset: 100 + index * 10 + 9 }))
  }
  return state
}

describe('sequence check', () => {
  test.each([
    ['an unknown producer may begin anywhere', 0, { baseSequence: 4711 }, 'accepted'],
    ['the next sequence', 2, { baseSequence: 20 }, 'accepted'],
    ['a gap', 2, { baseSequence: 30 }, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
    ['the last batch again', 2, { baseSequence: 10 }, 'duplicate'],
    [
      'the first sequence of a known batch with another length',
      2,
      { baseSequence: 10, count: 5 },
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    ],
    ['the fifth from the end again', 9, { baseSequence: 40 }, 'duplicate'],
    ['the sixth from the end again', 9, { baseSequence: 30 }, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
    ['an older epoch', 2, { producerEpoch: -1, baseSequence: 20 }, 'INVALID_PRODUCER_EPOCH'],
    ['a newer epoch from the beginning', 2, { producerEpoch: 1, baseSequence: 0 }, 'accepted'],
    ['a newer epoch from elsewhere', 2, { producerEpoch: 1, baseSequence: 20 }, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
  ] as const)('%s', (_, count, fields, expected) => {
    const verdict = stateAfter(count).check(batch(fields))
    expect(verdict.kind === 'rejected' ? verdict.errorName : verdict.kind).toBe(expected)
  })

  test('a duplicate returns the original batch', () => {
    const verdict = stateAfter(3).check(batch({ baseSequence: 10 }))
    expect(verdict).toMatchObject({ kind: 'duplicate', batch: { lastOffset: 119, offsetDelta: 9 } })
  })

  test('sequences wrap around to 0 after 2^31 - 1', () => {
    const state = new ProducerState()
    state.add(batch({ baseSequence: 2 ** 31 - 4, count: 4 }))
    expect(state.check(batch({ baseSequence: 0 })).kind).toBe('accepted')
    state.add(batch({ baseSequence: 0, count: 1, lastOffset: 4 }))
    expect(state.check(batch({ baseSequence: 2 ** 31 - 4, count: 4 })).kind).toBe('duplicate')
    const across = new ProducerState()
    across.add(batch({ baseSequence: 2 ** 31 - 2, count: 5 }))
    expect(across.check(batch({ baseSequence: 3 })).kind).toBe('accepted')
    expect(across.check(batch({ baseSequence: 2 ** 31 - 2, count: 5 })).kind).toBe('duplicate')
  })

  test('a new epoch forgets the batches of the old one', () => {
    const state = stateAfter(2)
    state.add(batch({ producerEpoch: 1, lastOffset: 129 }))
    expect(state.get(7)!.batches.length).toBe(1)
    expect(state.check(batch({ producerEpoch: 1, baseSequence: 10 })).kind).toBe('accepted')
  })
})

test('rolls back any sequence of batches and markers completely', async () => {
  const added = fc.record({
    producerId: fc.nat(3),
    producerEpoch: fc.nat(2),
    isTransactional: fc.boolean(),
    isMarker: fc.boolean(),
  })
  await fc.assert(
    fc.property(fc.array(added), fc.array(added), (kept, undone) => {
      const state = new ProducerState()
      let lastOffset = 0
      const add = ({ isMarker, ...fields }: (typeof kept)[number]) => {
        lastOffset += 1
        if (isMarker) return state.addMarker({ ...batch(fields), coordinatorEpoch: 1 })
        return state.add(batch({ ...fields, count: 1, lastOffset }))
      }
      for (const each of kept) add(each)
      const before = {
        entries: new Map([...state.entries()].map((entry) => [entry.producerId, entry])),
        first: state.firstUnstableOffset,
      }
      const undo = undone.map((each) => [each.producerId, add(each)] as const)
      for (const [producerId, previous] of undo.reverse()) state.restore(producerId, previous)
      const left = [...state.entries()].filter(
        // A producer that started at sequence 0 keeps an entry with no batches after the rollback, so ignore such
        // entries. The next test covers that case.
        ({ producerId, batches }) => before.entries.has(producerId) || batches.length > 0,
      )
      expect(new Map(left.map((entry) => [entry.producerId, entry]))).toEqual(before.entries)
      expect(state.firstUnstableOffset).toBe(before.first)
    }),
  )
})

test('a producer whose first batch is rolled back must still start at sequence 0', () => {
  const state = new ProducerState()
  state.restore(7, state.add(batch({ baseSequence: 0, isTransactional: true })))
  expect(state.check(batch({ baseSequence: 10 })).kind).toBe('rejected')
  expect(state.check(batch({ baseSequence: 0 })).kind).toBe('accepted')
  expect(state.firstUnstableOffset).toBe(Number.POSITIVE_INFINITY)
  state.restore(8, state.add(batch({ producerId: 8, baseSequence: 20 })))
  expect(state.get(8)).toBeUndefined()
})

describe('transactions', () => {
  const marker = (fields: Partial<TransactionMarker>): TransactionMarker => ({
    producerId: 7,
    producerEpoch: 0,
    maxTimestamp: 1000,
    lastOffset: 100,
    coordinatorEpoch: 3,
    ...fields,
  })

  test('the first unstable offset is the oldest transaction that is open or ended above the high watermark', () => {
    const state = new ProducerState()
    state.add(batch({ producerId: 1, isTransactional: true, lastOffset: 19 }))
    state.add(batch({ producerId: 2, isTransactional: true, lastOffset: 29 }))
    state.add(batch({ producerId: 1, isTransactional: true, baseSequence: 10, lastOffset: 39 }))
    expect(state.firstUnstableOffset).toBe(10)
    state.addMarker(marker({ producerId: 1, lastOffset: 40 }))
    expect([state.firstUnstableOffset, state.firstOpenOffset]).toEqual([10, 20])
    state.advanceHighWatermark(40)
    expect(state.firstUnstableOffset).toBe(10)
    state.advanceHighWatermark(41)
    expect(state.firstUnstableOffset).toBe(20)
    state.restore(2, state.addMarker(marker({ producerId: 2, lastOffset: 41 })))
    expect([state.firstUnstableOffset, state.firstOpenOffset]).toEqual([20, 20])
    state.addMarker(marker({ producerId: 2, lastOffset: 41 }))
    expect([state.firstUnstableOffset, state.firstOpenOffset]).toEqual([20, Number.POSITIVE_INFINITY])
    state.advanceHighWatermark(42)
    expect(state.firstUnstableOffset).toBe(Number.POSITIVE_INFINITY)
    expect(state.get(1)!.batches.length).toBe(2)
  })

  test('a transaction continues in a newer epoch, and a marker of a newer epoch ends it', () => {
    const state = new ProducerState()
    state.add(batch({ isTransactional: true, lastOffset: 9 }))
    const later = batch({ producerEpoch: 1, isTransactional: true, lastOffset: 19 })
    expect(state.check(later).kind).toBe('accepted')
    state.add(later)
    expect([state.hasOpenTransaction(7, 0), state.hasOpenTransaction(7, 1)]).toEqual([false, true])
    state.addMarker(marker({ producerEpoch: 2 }))
    expect(state.get(7)).toMatchObject({
      producerEpoch: 2,
      coordinatorEpoch: 3,
      batches: [],
      currentTxnFirstOffset: -1,
    })
    expect(state.check(batch({ producerEpoch: 2, baseSequence: 0 })).kind).toBe('accepted')
  })

  test('a producer with an open transaction cannot write non-transactional batches', () => {
    const state = new ProducerState()
    state.add(batch({ isTransactional: true }))
    const plain = batch({ baseSequence: 10 })
    expect(state.check(plain)).toMatchObject({ kind: 'rejected', errorName: 'INVALID_TXN_STATE' })
    expect(state.checkEpoch(plain)).toMatchObject({ kind: 'rejected', errorName: 'INVALID_TXN_STATE' })
    expect(state.check({ ...plain, isTransactional: true }).kind).toBe('accepted')
    expect(state.check(batch({ isTransactional: true })).kind).toBe('duplicate')
  })

  test.each([
    ['of the same epochs', {}, false, 'accepted'],
    ['of a newer producer epoch', { producerEpoch: 6 }, false, 'accepted'],
    ['of an older producer epoch', { producerEpoch: 4 }, false, 'INVALID_PRODUCER_EPOCH'],
    ['of a newer coordinator', { coordinatorEpoch: 4 }, false, 'accepted'],
    ['of an older coordinator', { coordinatorEpoch: 2 }, false, 'TRANSACTION_COORDINATOR_FENCED'],
    ['with both epochs older', { producerEpoch: 4, coordinatorEpoch: 2 }, false, 'INVALID_PRODUCER_EPOCH'],
    ['of an unknown producer', { producerId: 8, coordinatorEpoch: 0 }, false, 'accepted'],
    ['that should carry a new epoch and does', { producerEpoch: 6 }, true, 'accepted'],
    ['that should carry a new epoch and does not', {}, true, 'INVALID_PRODUCER_EPOCH'],
  ] as const)('a marker %s', (_, fields, raisesEpoch, expected) => {
    const state = new ProducerState()
    state.addMarker(marker({ producerEpoch: 5 }))
    state.add(batch({ producerEpoch: 5, isTransactional: true, lastOffset: 119 }))
    const verdict = state.checkMarker(marker({ producerEpoch: 5, ...fields }), raisesEpoch)
    expect(verdict.kind === 'rejected' ? verdict.errorName : verdict.kind).toBe(expected)
  })
})

test('a retried marker may carry the epoch that it already bumped', () => {
  const state = new ProducerState()
  const marker = { producerId: 7, producerEpoch: 1, maxTimestamp: 1000, lastOffset: 20, coordinatorEpoch: 0 }
  state.add(batch({ isTransactional: true }))
  expect(state.checkMarker({ ...marker, producerEpoch: 0 }, true).kind).toBe('rejected')
  state.addMarker(marker)
  expect(state.checkMarker(marker, true).kind).toBe('accepted')
})

test('beyond the limit, the longest-idle producers without an open transaction are evicted', () => {
  const state = new ProducerState(20)
  state.add(batch({ producerId: 100, maxTimestamp: 1, isTransactional: true }))
  for (let producerId = 0; producerId < 40; producerId += 1) {
    state.add(batch({ producerId, maxTimestamp: 1000 + producerId, lastOffset: 19 + producerId * 10 }))
    expect(state.size).toBeLessThanOrEqual(20)
  }
  expect(state.get(100)).toBeDefined()
  expect([state.get(10), state.get(39)]).toEqual([undefined, expect.anything()])
})

test('an idle producer expires unless its transaction is open', () => {
  const state = new ProducerState()
  state.add(batch({ producerId: 1 }))
  state.add(batch({ producerId: 2, isTransactional: true }))
  state.add(batch({ producerId: 3, maxTimestamp: 2000 }))
  state.removeExpired(2000, 1000)
  expect([...state.entries()].map((entry) => entry.producerId)).toEqual([2, 3])
})

describe('a verified batch', () => {
  const asked = { producerId: 7, producerEpoch: 0, baseSequence: 0 }
  const first = batch({ isTransactional: true })
  const verdictOn = (state: ProducerState, fields: Partial<SequencedBatch> & { count?: number }, guard?: number) => {
    const verdict = state.check(batch(fields), guard)
    return verdict.kind === 'rejected' ? verdict.errorName : verdict.kind
  }

  test('needs the guard until its transaction is open', () => {
    const state = new ProducerState()
    const guard = state.beginVerification(asked, 0)
    expect(guard).not.toBe(IN_OPEN_TRANSACTION)
    expect(verdictOn(state, first, guard)).toBe('accepted')
    expect(verdictOn(state, first, guard + 1)).toBe('TRANSACTION_ABORTABLE')
    expect(verdictOn(state, first)).toBe('accepted')
    expect(verdictOn(state, {}, NO_GUARD)).toBe('accepted')
    state.add(first)
    expect(state.beginVerification(asked, 0)).toBe(IN_OPEN_TRANSACTION)
    expect(verdictOn(state, { baseSequence: 10, isTransactional: true }, NO_GUARD)).toBe('accepted')
    expect(verdictOn(state, first, NO_GUARD)).toBe('duplicate')
    state.addMarker({ ...asked, maxTimestamp: 0, lastOffset: 10, coordinatorEpoch: 0 })
    expect(verdictOn(state, first, NO_GUARD)).toBe('duplicate')
    expect(verdictOn(state, { baseSequence: 20, isTransactional: true }, NO_GUARD)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })

  test.each<[string, (state: ProducerState) => void]>([
    ['a marker', (state) => state.addMarker({ ...asked, maxTimestamp: 0, lastOffset: 3, coordinatorEpoch: 0 })],
    ['another batch', (state) => state.add(batch({}))],
    ['time', (state) => state.removeExpired(1_000, 1_000)],
    ['a truncation', (state) => state.clear()],
  ])('loses its guard to %s', (_what, happens) => {
    const state = new ProducerState()
    const guard = state.beginVerification(asked, 0)
    state.removeExpired(999, 1_000)
    expect(verdictOn(state, first, guard)).toBe('accepted')
    happens(state)
    const next = { isTransactional: true, baseSequence: state.get(7)?.batches.length ? 10 : 0 }
    expect(verdictOn(state, next, guard)).toBe('TRANSACTION_ABORTABLE')
  })

  test('of an unknown producer cannot overtake an earlier batch that is being verified', () => {
    const state = new ProducerState()
    state.beginVerification({ ...asked, baseSequence: 5 }, 0)
    expect([4, 5, 6].map((baseSequence) => verdictOn(state, { baseSequence }))).toEqual([
      'accepted',
      'accepted',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    ])
    expect(verdictOn(state, { producerId: 8, baseSequence: 6 })).toBe('accepted')
  })
})

test.each([
  ['an older epoch', { producerEpoch: 4 }, 'INVALID_PRODUCER_EPOCH'],
  ['the same', { producerEpoch: 5, baseSequence: 99 }, 'accepted'],
  ['a newer one', { producerEpoch: 6, baseSequence: 99 }, 'accepted'],
  ['an unknown producer', { producerId: 8, producerEpoch: 0 }, 'accepted'],
])('a coordinator writes in %s', (_, fields, expected) => {
  const verdict = stateAfter(1, 5).checkEpoch(batch(fields))
  expect(verdict.kind === 'rejected' ? verdict.errorName : verdict.kind).toBe(expected)
})

test('a producer known without an epoch may start its first epoch at any sequence', () => {
  expect(stateAfter(1, -1).check(batch({ baseSequence: 4711 })).kind).toBe('accepted')
})

test('a batch that matches only the last sequence of a known batch is not a duplicate', () => {
  expect(stateAfter(2).check(batch({ baseSequence: 15, count: 5 }))).toMatchObject({
    kind: 'rejected',
    errorName: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
  })
})

test("the state keeps a producer's last five batches, open transaction and coordinator epoch", () => {
  const state = new ProducerState()
  state.addMarker({ producerId: 7, producerEpoch: 0, maxTimestamp: 5, lastOffset: 3, coordinatorEpoch: 2 })
  expect(state.get(7)).toEqual({
    producerId: 7,
    producerEpoch: 0,
    coordinatorEpoch: 2,
    lastTimestamp: 5,
    currentTxnFirstOffset: -1,
    batches: [],
  })
  for (let index = 0; index < 7; index += 1) {
    const lastOffset = index * 10 + 19
    state.add(batch({ baseSequence: index * 10, lastOffset, maxTimestamp: index, isTransactional: index > 0 }))
    const known = Array.from({ length: index + 1 }, (_, number) => ({
      lastSequence: number * 10 + 9,
      lastOffset: number * 10 + 19,
      offsetDelta: 9,
      timestamp: number,
    }))
    expect(state.get(7)).toEqual({
      producerId: 7,
      producerEpoch: 0,
      coordinatorEpoch: 2,
      lastTimestamp: index,
      currentTxnFirstOffset: index > 0 ? 20 : -1,
      batches: known.slice(-5),
    })
  }
})

describe('the first unstable offset', () => {
  const { POSITIVE_INFINITY: NONE } = Number
  const begin = (state: ProducerState, producerId: number, offset: number) =>
    state.add(batch({ producerId, count: 1, lastOffset: offset, isTransactional: true }))
  const end = (state: ProducerState, producerId: number, lastOffset: number) =>
    state.addMarker({ producerId, producerEpoch: 0, maxTimestamp: 0, lastOffset, coordinatorEpoch: 0 })
  const firsts = (state: ProducerState) => [state.firstUnstableOffset, state.firstOpenOffset]

  test('ignores transactions that end below the high watermark, and markers without a transaction', () => {
    const state = new ProducerState()
    begin(state, 1, 0)
    state.advanceHighWatermark(10)
    end(state, 1, 9)
    end(state, 2, 20)
    expect(firsts(state)).toEqual([NONE, NONE])
    begin(state, 1, 5)
    end(state, 1, 10)
    expect(firsts(state)).toEqual([5, NONE])
  })

  test('includes a transaction that starts at offset 0', () => {
    const state = new ProducerState()
    begin(state, 1, 0)
    state.add(batch({ producerId: 1, baseSequence: 1, count: 1, lastOffset: 1, isTransactional: true }))
    state.add(batch({ producerId: 2, lastOffset: 11 }))
    expect([state.get(1)!.currentTxnFirstOffset, state.get(2)!.coordinatorEpoch, ...firsts(state)]).toEqual([
      0, -1, 0, 0,
    ])
    end(state, 1, 12)
    expect(firsts(state)).toEqual([0, NONE])
  })

  test('ignores a batch that was rolled back', () => {
    const state = new ProducerState()
    const later = batch({ baseSequence: 20, lastOffset: 9, isTransactional: true })
    state.restore(7, state.add(later))
    expect([state.size, ...firsts(state)]).toEqual([0, NONE, NONE])
  })

  test('advances as the high watermark passes each marker', () => {
    const state = new ProducerState()
    for (const producerId of [1, 2, 3]) begin(state, producerId, producerId * 10)
    for (const [index, producerId] of [3, 1, 2].entries()) end(state, producerId, 41 + index)
    const seen = [41, 42, 43, 44].map((highWatermark) => {
      state.advanceHighWatermark(highWatermark)
      return state.firstUnstableOffset
    })
    expect(seen).toEqual([10, 10, 20, NONE])
  })

  test('is restored from a snapshot in any producer order', () => {
    const [first, second] = [new ProducerState(), new ProducerState()]
    for (const producerId of [3, 1, 2]) begin(first, producerId, 40 - producerId * 10)
    second.load([...first.entries()].reverse())
    expect(firsts(second)).toEqual([10, 10])
    end(second, 3, 50)
    second.advanceHighWatermark(51)
    expect(firsts(second)).toEqual([20, 20])
  })

  test('is reset by clear', () => {
    const state = new ProducerState()
    begin(state, 1, 10)
    begin(state, 2, 20)
    end(state, 1, 30)
    state.clear()
    expect([state.size, ...firsts(state)]).toEqual([0, NONE, NONE])
    state.advanceHighWatermark(0)
    begin(state, 1, 5)
    begin(state, 2, 6)
    end(state, 1, 7)
    expect(firsts(state)).toEqual([5, 6])
    state.advanceHighWatermark(8)
    expect(firsts(state)).toEqual([6, 6])
  })

  test('is transferred by takeOver', () => {
    const [state, other] = [new ProducerState(), new ProducerState()]
    other.advanceHighWatermark(30)
    begin(other, 5, 5)
    begin(other, 1, 10)
    begin(other, 2, 20)
    begin(other, 3, 25)
    end(other, 1, 40)
    const guard = other.beginVerification({ producerId: 9, producerEpoch: 0, baseSequence: 0 }, 0)
    state.takeOver(other)
    expect([state.size, ...firsts(state)]).toEqual([4, 5, 5])
    expect(state.check(batch({ producerId: 9, isTransactional: true }), guard).kind).toBe('accepted')
    // These markers are below the high watermark, but the marker of the oldest remaining transaction is not.
    end(state, 5, 29)
    expect(firsts(state)).toEqual([10, 20])
    end(state, 2, 29)
    expect(firsts(state)).toEqual([10, 25])
    state.advanceHighWatermark(41)
    expect(firsts(state)).toEqual([25, 25])
    begin(state, 4, 22)
    expect(firsts(state)).toEqual([22, 22])
  })
})

test('the longest-idle tenth of the producers is evicted at once', () => {
  const state = new ProducerState(20)
  const known = () => [...state.entries()].map(({ producerId }) => producerId)
  // Add the most recent first, so that insertion order does not give the right result.
  for (let producerId = 0; producerId < 20; producerId += 1) {
    state.add(batch({ producerId, maxTimestamp: 1_000 - producerId }))
  }
  state.add(batch({ producerId: 19, baseSequence: 10, maxTimestamp: 981 }))
  expect(state.size).toBe(20)
  state.add(batch({ producerId: 20, maxTimestamp: 2_000 }))
  expect([state.size, known().includes(18), known().includes(19), known().includes(17)]).toEqual([
    19,
    false,
    false,
    true,
  ])
})

test('no extra producers are evicted if many have the same timestamp', () => {
  const state = new ProducerState(20)
  // Two producers are older but have open transactions.
  for (const producerId of [100, 101]) {
    state.add(batch({ producerId, maxTimestamp: 1, lastOffset: producerId, count: 1, isTransactional: true }))
  }
  for (let producerId = 0; producerId < 19; producerId += 1) state.add(batch({ producerId }))
  expect([state.size, state.get(0), state.get(1)]).toEqual([19, undefined, undefined])
  const small = new ProducerState(5)
  for (let producerId = 0; producerId < 9; producerId += 1) {
    small.add(batch({ producerId }))
    expect(small.size).toBe(Math.min(producerId + 1, 5))
  }
})

describe('in an old log', () => {
  const end = { producerId: 7, producerEpoch: 0, maxTimestamp: 1000, coordinatorEpoch: 0 }

  // With a pass over the earlier transactions for each marker, this takes minutes.
  test('a replay ends very many transactions above the high watermark', { tags: 'slow' }, () => {
    const state = new ProducerState()
    for (let offset = 0; offset < 600_000; offset += 2) {
      state.add(batch({ count: 1, lastOffset: offset, isTransactional: true }))
      state.addMarker({ ...end, lastOffset: offset + 1 })
    }
    expect(state.firstUnstableOffset).toBe(0)
    state.advanceHighWatermark(1_001)
    expect(state.firstUnstableOffset).toBe(1_000)
  })

  test('a transaction in the highest epoch ends without a bump', () => {
    const state = new ProducerState()
    state.add(batch({ producerEpoch: 32_767, isTransactional: true }))
    expect(state.checkMarker({ ...end, producerEpoch: 32_767 }, true).kind).toBe('accepted')
  })
})

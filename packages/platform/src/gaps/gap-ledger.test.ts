import { expect, test } from 'vitest'
import type { Gap } from './gap.ts'
import { countGaps, type GapEntry, GapLedger } from './gap-ledger.ts'

const overtaken = (partition: number, at: number): Gap => ({
  code: 'READER_OVERTAKEN',
  subject: `orders-${partition}`,
  at,
})

/** Each call of `open` is a restart, which keeps only what was saved. */
function createStore() {
  const stored = new Map<string, string>()
  const state = { nowMs: 1_000, writeCount: 0 }
  const open = () =>
    new GapLedger({
      clock: { now: () => state.nowMs },
      entries: [...stored.values()].map((text) => JSON.parse(text) as GapEntry),
      save: (id, entry) => {
        state.writeCount++
        if (entry === null) stored.delete(id)
        else stored.set(id, JSON.stringify(entry))
      },
    })
  const acknowledgeAll = () =>
    open()
      .list()
      .map(({ id }) => open().acknowledge(id))
  return { stored, state, open, acknowledgeAll }
}

test('keeps every gap across restarts until it is acknowledged', () => {
  const { open, state } = createStore()
  expect(open().report(overtaken(0, 10), 'continue')).toBe('continue')
  state.nowMs += 400 * 24 * 3_600_000
  open().report({ code: 'FIELD_DROPPED', subject: 'note' }, 'continue')
  const [first] = open().list()
  expect(first).toMatchObject({
    firstMs: 1_000,
    message: expect.stringMatching(/^orders-0: records were deleted.*snapshot$/),
  })
  expect(open().acknowledge(first!.id)).toBe(true)
  expect(open().acknowledge('unknown')).toBe(false)
  expect(countGaps(open().list())).toEqual([{ labels: { code: 'FIELD_DROPPED' }, value: 1 }])
})

test('lets a stopped part pass the acknowledged occurrences, and no other', () => {
  const { open, acknowledgeAll } = createStore()
  for (const at of [10, 20]) {
    expect(open().report(overtaken(0, at), 'stop')).toBe('stop')
    expect(open().report(overtaken(0, at), 'stop')).toBe('stop')
    acknowledgeAll()
  }
  expect([10, 20].map((at) => open().report(overtaken(0, at), 'stop'))).toEqual(['continue', 'continue'])
  expect(open().list()).toEqual([])
  expect(open().report(overtaken(1, 10), 'stop')).toBe('stop')
})

test('never stops at a possible gap', () => {
  const { open } = createStore()
  expect(open().report({ code: 'TOMBSTONES_LOST', subject: 'orders-0' }, 'stop')).toBe('continue')
  expect(open().list()).toMatchObject([{ isCertain: false }])
})

test('saves a gap that occurs in every record once a minute', () => {
  const { open, state } = createStore()
  const ledger = open()
  for (let at = 0; at < 1_000; at++, state.nowMs += 100) ledger.report(overtaken(0, at), 'continue')
  expect(state.writeCount).toBe(2)
})

test('folds the gaps beyond its limit into one entry, which can be acknowledged too', () => {
  const { open, stored, acknowledgeAll } = createStore()
  const reportAll = (ledger = open()) =>
    new Set(Array.from({ length: 300 }, (_, n) => ledger.report(overtaken(n, 5), 'stop')))
  expect(reportAll()).toEqual(new Set(['stop']))
  expect(stored.size).toBe(201)
  acknowledgeAll()
  expect(reportAll()).toEqual(new Set(['continue']))
  open().report({ code: 'FIELD_DROPPED', subject: 'note' }, 'stop')
  expect([stored.size, open().list()[0]!.subject]).toEqual([201, 'note'])
})

test('keeps the remedy of a gap whose detail is longer than a stored message', () => {
  const messages: string[] = []
  const ledger = new GapLedger({ clock: { now: () => 0 }, save: (_, entry) => void messages.push(entry!.message) })
  const detail = `orders: the database has rejected INSERT INTO orders VALUES ${'($1, $2), '.repeat(200)}`
  ledger.report({ code: 'TABLE_STOPPED', subject: 'orders', detail, remedy: 'Correct the row' }, 'continue')
  expect(messages).toEqual([expect.stringMatching(/^.{20,200}\. Correct the row\. Details: orders: the database/)])
})

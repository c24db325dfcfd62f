import { string } from '@ottla/client'
import { SeededRandom } from '@ottla/platform/simulated'
import { describe, expect, test } from 'vitest'
import {
  keyValueStore,
  QueryableStoreTypes,
  type StateStore,
  type StoreBuilder,
  sessionStore,
  Topology,
  versionedKeyValueStore,
  Windowed,
  windowStore,
} from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const text = { key: string(), value: string() }
/** In the order of their bytes. Keys of eight bytes have an encoding of their own. */
const KEYS = ['a', 'ab', 'abcdefgh', 'b', 'é']
/** Every byte of this timestamp matters, and the following ones are in the same segment. */
const T = 0x1f_f3_f5_f7_f9_fb_fd
const TIMES = [T, T + 1, T + 2, T + 3, T + 4]
const within = <V>(value: V, from: V | null, to: V | null) => value >= (from ?? value) && value <= (to ?? value)

/** Runs random steps on a store, with commits and restarts between them. */
async function play<S extends StateStore>(
  builder: StoreBuilder<S>,
  step: (store: S, pick: <V>(values: V[]) => V, driver: TopologyTestDriver) => void,
) {
  const topology = new Topology(text)
    .addSource('s', { topics: 'in' })
    .addProcessor('p', () => ({ process() {} }), { parents: ['s'], stores: [builder] })
  const driver = new TopologyTestDriver(topology)
  const random = new SeededRandom('stores')
  for (let count = 1; count <= 80; count++) {
    step(driver.getStateStore<S>('x'), (values) => random.shuffled(values)[0]!, driver)
    if (count % 7 === 0) await driver.commit()
    if (count % 30 === 0) await driver.restart()
  }
}

function expectBothWays<E>(forward: Iterable<E>, backward: Iterable<E>, expected: unknown[]): void {
  expect(JSON.stringify([[...forward], [...backward].reverse()])).toBe(JSON.stringify([expected, expected]))
}

describe.each([
  { isInMemory: false, isCached: true },
  { isInMemory: true, isCached: false },
])('with %j', (options) => {
  const VALUES = ['v', 'w', '', null]

  test('a key-value store agrees with a map', () => {
    const model = new Map<string, string | null>()
    return play(keyValueStore('x', { ...text, ...options }), (store, pick, driver) => {
      const [key, value, from, to] = [pick(KEYS), pick(VALUES), pick([...KEYS, null]), pick([...KEYS, null])]
      const before = model.get(key) ?? null
      if (value === null) expect(store.delete(key)).toBe(before)
      else if (value === 'w') expect(store.putIfAbsent(key, value)).toBe(before)
      else store.putAll([[key, value]])
      model.set(key, value === 'w' ? (before ?? value) : value)
      const all = KEYS.map((one) => [one, model.get(one) ?? null] as const).filter(([, one]) => one !== null)
      const view = driver.store('x', QueryableStoreTypes.keyValueStore())
      expect(view.approximateNumEntries()).toBe(all.length)
      expectBothWays(view.all(), view.reverseAll(), all)
      expectBothWays(
        view.range(from, to),
        view.reverseRange(from, to),
        all.filter(([one]) => within(one, from, to)),
      )
      expect([...view.prefixScan(from ?? '', string())]).toEqual(all.filter(([one]) => one.startsWith(from ?? '')))
    })
  })

  test('a window store agrees with a list', () => {
    const slots = KEYS.flatMap((key) => TIMES.map((start) => ({ key, start, value: null as string | null })))
    if (options.isInMemory) slots.sort((a, b) => a.start - b.start)
    return play(windowStore('x', { ...text, ...options, size: 2, retention: 10 }), (store, pick, driver) => {
      const { key, start, value } = Object.assign(pick(slots), { value: pick(VALUES) })
      const [low, high, from, to] = [pick([...KEYS, null]), pick([...KEYS, null]), pick(TIMES), pick(TIMES)]
      store.put(key, value, start)
      const view = driver.store('x', QueryableStoreTypes.windowStore())
      const all = slots
        .filter((one) => one.value !== null)
        .map((one) => [new Windowed(one.key, one.start, one.start + 2), one.value] as const)
      const timely = all.filter(([{ window }]) => within(window.startMs, from, to))
      expect(view.fetch(key, start)).toBe(value)
      expectBothWays(view.all(), view.backwardAll(), all)
      expectBothWays(view.fetchAll(from, to), view.backwardFetchAll(from, to), timely)
      expectBothWays(
        view.fetchRange(low, high, from, to),
        view.backwardFetchRange(low, high, from, to),
        timely.filter(([one]) => within(one.key, low, high)),
      )
      expectBothWays(
        view.fetch(key, from, to),
        view.backwardFetch(key, from, to),
        timely.filter(([one]) => one.key === key).map(([one, found]) => [one.window.startMs, found]),
      )
    })
  })

  test('a session store agrees with a list', () => {
    const slots = KEYS.flatMap((key) =>
      TIMES.flatMap((end) =>
        [2, 0].map((length): [Windowed<string>, string | null] => [new Windowed(key, end - length, end), null]),
      ),
    )
    return play(sessionStore('x', { ...text, ...options, retention: 10 }), (store, pick, driver) => {
      const [slot, low, high, from, to] = [
        pick(slots),
        pick([...KEYS, null]),
        pick([...KEYS, null]),
        pick(TIMES),
        pick(TIMES),
      ]
      slot[1] = pick(VALUES)
      store.put(...slot)
      const { key, window } = slot[0]
      const view = driver.store('x', QueryableStoreTypes.sessionStore())
      const all = slots.filter(([, value]) => value !== null)
      const timely = all.filter(([one]) => one.window.endMs >= from && one.window.startMs <= to)
      expect(view.fetchSession(key, window.startMs, window.endMs)).toBe(slot[1])
      expectBothWays(view.all(), view.backwardFetchRange(null, null), all)
      expectBothWays(
        view.fetch(key),
        view.backwardFetch(key),
        all.filter(([one]) => one.key === key),
      )
      expectBothWays(
        view.findSessions(key, from, to),
        view.backwardFindSessions(key, from, to),
        timely.filter(([one]) => one.key === key),
      )
      expectBothWays(
        view.fetchRange(low, high, from, to),
        view.backwardFetchRange(low, high, from, to),
        timely.filter(([one]) => within(one.key, low, high)),
      )
    })
  })

  test('a window store keeps duplicates across restarts', () => {
    const all: [number, string][] = []
    return play(windowStore('x', { ...text, ...options, size: 2, retention: 10, hasDuplicates: true }), (store) => {
      for (let count = 0; count < 4; count++) {
        store.put('abcdefgh', `${all.length}`, 0)
        all.push([0, `${all.length}`])
      }
      expect([...store.fetch('abcdefgh', 0, 0)].join()).toBe(all.join())
    })
  })

  test('a versioned store agrees with a list', () => {
    const model = new Map<string, string | null>()
    return play(versionedKeyValueStore('x', { ...text, ...options, history: 4 }), (store, pick) => {
      const [key, value, time] = [pick(KEYS), pick(VALUES), pick(TIMES)]
      const valueAt = (asOf: number) =>
        model.get(key + TIMES.findLast((one) => one <= asOf && model.has(key + one))) ?? undefined
      if (value === null) expect(store.delete(key, time)?.value).toBe(valueAt(time))
      else store.put(key, value, time)
      model.set(key + time, value)
      expect(TIMES.map((asOf) => store.get(key, asOf)?.value)).toEqual(TIMES.map(valueAt))
    })
  })
})

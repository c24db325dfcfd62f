// @module-tag slow
import { EventEmitter } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DataError, RetriableError } from '@ottla/connect-data'
import { expect, onTestFinished, test, vi } from 'vitest'
import { fileStreamSink } from '../../connectors/file-stream.ts'
import type { SinkTask } from '../../define/connector.ts'
import { defineSink } from '../../define/define.ts'
import type { SinkRecord } from '../../record.ts'
import { StatusStore } from '../../storage/status-store.ts'
import { checkSink, type SinkScenario } from './check-sink.ts'

vi.setConfig({ testTimeout: 120_000 })

interface Store {
  isDown: boolean
  readonly ids: number[]
  write(records: readonly SinkRecord[]): void
}

const ALL: readonly SinkScenario[] = [
  'settings',
  'start and stop',
  'rebalance',
  'redelivery',
  'retry',
  'tombstones',
  'schema change',
  'crash',
]

function newStore(): Store {
  return {
    isDown: false,
    ids: [],
    write(records) {
      if (this.isDown) throw new RetriableError('down')
      for (const { key, value } of records) if (value !== null) this.ids.push(Number(key))
    },
  }
}

function check(start: (store: Store) => SinkTask, only?: SinkScenario, more: object = {}) {
  let store = newStore()
  const setDown = (isDown: boolean) => Object.assign(store, { isDown })
  return checkSink(defineSink({ name: 'test.Sink', version: '1', settings: {}, start: () => start(store) }), {
    skip: ALL.filter((name) => only !== undefined && name !== only),
    prepare: () => {
      store = newStore()
      return { properties: {}, written: () => store.ids, outage: () => setDown(true) && (() => setDown(false)) }
    },
    ...more,
  })
}

const direct = (store: Store): SinkTask => ({ put: (records) => store.write(records) })

function buffering(store: Store): SinkTask {
  let buffer: SinkRecord[] = []
  return {
    put: (records) => void buffer.push(...records),
    flush: () => store.write(buffer.splice(0)),
    close: (partitions) => {
      buffer = buffer.filter((record) => !partitions.some(({ partition }) => partition === record.partition))
    },
  }
}

test.each([direct, buffering])('a correct sink has no problems: %o', async (start) => {
  expect(await check(start)).toEqual({ problems: [], skipped: [] })
})

test('FileStreamSink has no problems', async () => {
  const report = await checkSink(fileStreamSink, {
    prepare: () => {
      const folder = mkdtempSync(join(tmpdir(), 'ottla-check-'))
      const file = join(folder, 'out')
      return {
        properties: { file },
        written: () =>
          [...readFileSync(file, { encoding: 'utf8', flag: 'a+' }).matchAll(/"id":(\d+)/g)].map(([, id]) => Number(id)),
        close: () => rmSync(folder, { recursive: true }),
      }
    },
  })
  expect(report).toEqual({ problems: [], skipped: ['retry: the system has no outage function'] })
})

const fail = (error: Error): never => {
  throw error
}

const mistakes: readonly [SinkScenario, string, (store: Store) => SinkTask, object?][] = [
  ['crash', 'committed but not written (ids 1, 2, 3, 4, 5, 6)', (store) => ({ put: buffering(store).put })],
  ['crash', 'written more than once (ids 7, ', direct, { delivery: 'exactly-once' }],
  ['redelivery', 'written more than once', buffering, { delivery: 'exactly-once' }],
  [
    'start and stop',
    'put threw TypeError',
    (store) => ({ put: (records) => void (records[0]!.key && store.write(records)) }),
  ],
  [
    'retry',
    'should be a RetriableError',
    (store) => ({ put: (records) => (store.isDown ? fail(new Error('refused')) : store.write(records)) }),
  ],
  [
    'retry',
    'committed but not written (ids 13, ',
    (store) => ({ put: (records) => void (store.isDown || store.write(records)) }),
  ],
  [
    'tombstones',
    'reject them with a BadRecordError',
    (store) => ({ put: (records) => store.write(records.filter(({ value }) => Object.keys(value!))) }),
  ],
  [
    'schema change',
    'committed but not written (ids ',
    (store) => ({
      put: (records) => store.write(records.filter(({ valueSchema }) => valueSchema === records[0]!.valueSchema)),
    }),
  ],
  [
    'retry',
    'committed but not written (ids 7, ',
    (store) => {
      const buffer: SinkRecord[] = []
      const flush = () => store.write(buffer.splice(0))
      return { flush, put: (records) => (buffer.push(...records) >= 25 ? flush() : undefined) }
    },
  ],
  [
    'start and stop',
    'preCommit holds them back',
    (store) => ({ ...direct(store), preCommit: () => [] }),
    { timeoutMs: 100 },
  ],
  [
    'start and stop',
    'stop did not return within 100 ms',
    (store) => ({ ...direct(store), stop: () => new Promise(() => {}) }),
    { timeoutMs: 100 },
  ],
]

test('finds a failure whose status has not reached the status topic', async () => {
  const { put } = StatusStore.prototype
  const spy = vi.spyOn(StatusStore.prototype, 'put').mockImplementation(function (this: StatusStore, job, status) {
    if (status?.state !== 'FAILED') put.call(this, job, status)
  })
  onTestFinished(() => spy.mockRestore())
  const { problems } = await check(() => ({ put: () => fail(new TypeError('no table')) }), 'start and stop', {
    timeoutMs: 1000,
  })
  expect(problems).toEqual([expect.stringContaining('put threw TypeError: no table')])
})

test.each(mistakes)('%s finds: %s', async (scenario, problem, start, more) => {
  expect((await check(start, scenario, more)).problems).toEqual([expect.stringContaining(problem)])
})

test.each([
  [Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }), {}],
  [new Error('HTTP 500'), { defaults: 'safe-v2' }],
])('accepts an error that the worker heals: %s', async (error, properties) => {
  const store = newStore()
  const outage = () => Object.assign(store, { isDown: true }) && (() => Object.assign(store, { isDown: false }))
  const start = (): SinkTask => ({ put: (records) => (store.isDown ? fail(error) : store.write(records)) })
  const prepare = () => ({ properties, written: () => store.ids, outage })
  expect((await check(start, 'retry', { prepare })).problems).toEqual([])
})

test.each([
  ['an error event without a listener', () => new EventEmitter().emit('error', new Error('Socket closed'))],
  ['an unhandled rejection', () => void Promise.reject(new Error('Socket closed'))],
])('accepts %s, and a stop that throws, after a lost connection', async (_name, raise) => {
  const store = newStore()
  const outage = () => Object.assign(store, { isDown: true }) && (() => Object.assign(store, { isDown: false }))
  let lostCount = 0
  const start = (): SinkTask => {
    let isLost = false
    const timer = setInterval(() => {
      if (isLost || !store.isDown) return
      isLost = true
      lostCount += 1
      raise()
    }, 1)
    return {
      put: (records) => store.write(records),
      stop: () => {
        clearInterval(timer)
        if (isLost) throw new Error('The client is closed')
      },
    }
  }
  const prepare = () => ({ properties: { defaults: 'safe-v2' }, written: () => store.ids, outage })
  expect((await check(start, 'retry', { prepare })).problems).toEqual([])
  expect(lostCount).toBeGreaterThan(0)
})

test('reads the system only between calls', async () => {
  const ids: number[] = []
  let isWriting = false
  const put: SinkTask['put'] = async (records) => {
    isWriting = true
    for (let turn = 0; turn < 200; turn++) await new Promise(setImmediate)
    ids.push(...records.map(({ key }) => Number(key)))
    isWriting = false
  }
  const prepare = () => ({ properties: {}, written: () => (isWriting ? fail(new Error('a partial write')) : ids) })
  expect((await check(() => ({ put }), 'start and stop', { prepare })).problems).toEqual([])
})

test('reports a timer that outlives its task, but not one that is cleared', async () => {
  const timers: NodeJS.Timeout[] = []
  const withTimer = (isCleared: boolean) => (store: Store) => {
    const timer = setInterval(() => {}, 60_000)
    timers.push(timer)
    return { ...direct(store), stop: () => (isCleared ? clearInterval(timer) : undefined) }
  }
  const leaking = await check(withTimer(false), 'crash', { timeoutMs: 100 })
  for (const timer of timers) clearInterval(timer)
  expect(leaking.problems).toEqual([expect.stringContaining('crash: a timer stayed open after stop')])
  expect((await check(withTimer(true), 'crash')).problems).toEqual([])
})

test('a sink may reject tombstones deliberately', async () => {
  const report = await check((store) => ({
    put: (records) =>
      records.some(({ value }) => value === null) ? fail(new DataError('no deletes')) : store.write(records),
  }))
  expect(report).toEqual({ problems: [], skipped: ['tombstones: the sink rejects them: no deletes'] })
})

// @module-tag slow
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RetriableError, schemas } from '@ottla/connect-data'
import { expect, test, vi } from 'vitest'
import { fileStreamSource } from '../../connectors/file-stream.ts'
import { defineSource } from '../../define/define.ts'
import type { SourceRecordInput } from '../../record.ts'
import { checkSource, type SourceScenario } from './check-source.ts'

vi.setConfig({ testTimeout: 120_000 })

interface Flaws {
  readonly change?: (record: SourceRecordInput, batch: readonly SourceRecordInput[]) => Partial<SourceRecordInput>
  readonly outageError?: Error
  readonly hasTwinTasks?: boolean
  /** The other tasks start only when the first has long been idle. */
  readonly startsLate?: boolean
  readonly acknowledges?: boolean
  readonly timeoutMs?: number
}

const ALL: readonly SourceScenario[] = [
  'settings',
  'start and stop',
  'restart',
  'rebalance',
  'retry',
  'tombstones',
  'schema change',
  'crash',
]

/** Checks a source that reads a change log and is correct except for the given flaws. */
function check(
  { change, outageError = new RetriableError('down'), hasTwinTasks, startsLate, acknowledges, timeoutMs }: Flaws,
  only?: SourceScenario,
) {
  const log: { key: number; value: object | null }[] = []
  let isDown = false
  const setDown = (value: boolean) => () => {
    isDown = value
  }
  let pollCount = 0
  const plugin = defineSource({
    name: 'test.Source',
    version: '1',
    settings: {},
    supportsExactlyOnce: () => true,
    tasks: (_settings, tasksMax) => Array(hasTwinTasks ? tasksMax : 1).fill({}),
    start: async (_settings, { offsetOf, taskId }) => {
      if (startsLate && taskId > 0) await vi.waitUntil(() => pollCount > 10, { timeout: 60_000 })
      const sourcePartition = { taskId }
      let next = Number((await offsetOf(sourcePartition))?.next ?? 0)
      return {
        ...(acknowledges && { commitRecord: () => {} }),
        poll: async () => {
          pollCount++
          if (isDown) throw outageError
          const batch = log
            .slice(next)
            .map((item) => ({ topic: 't', ...item, sourcePartition, sourceOffset: { next: ++next } }))
          return batch.map((record) => ({ ...record, ...change?.(record, batch) }))
        },
      }
    },
  })
  return checkSource(plugin, {
    skip: ALL.filter((name) => only !== undefined && name !== only),
    ...(timeoutMs !== undefined && { timeoutMs }),
    prepare: () => {
      log.length = 0
      const shape = {}
      return {
        properties: {},
        add: (ids) => log.push(...ids.map((key) => ({ key, value: { ...shape } }))),
        remove: (key) => log.push({ key, value: null }),
        changeSchema: () => Object.assign(shape, { note: 'new' }),
        idOf: ({ key }) => Number(key),
        outage: () => {
          setDown(true)()
          return setDown(false)
        },
      }
    },
  })
}

test('a correct source has no problems', async () => {
  expect(await check({})).toEqual({ problems: [], skipped: [] })
})

test('FileStreamSource has no problems', async () => {
  const { problems } = await checkSource(fileStreamSource, {
    prepare: () => {
      const folder = mkdtempSync(join(tmpdir(), 'ottla-check-'))
      const file = join(folder, 'in')
      return {
        properties: { file, topic: 'lines' },
        add: (ids) => appendFileSync(file, `${ids.join('\n')}\n`),
        idOf: ({ value }) => Number(value),
        close: () => rmSync(folder, { recursive: true }),
      }
    },
  })
  expect(problems).toEqual([])
})

const mistakes: readonly [SourceScenario, string, Flaws][] = [
  ['start and stop', 'the topic "a b", which is not a valid name', { change: () => ({ topic: 'a b' }) }],
  ['start and stop', 'value.converter (JsonConverter) failed', { change: () => ({ valueSchema: schemas.int32() }) }],
  [
    'start and stop',
    'sourceOffset has to be an object of strings',
    { change: () => ({ sourceOffset: { at: new Date(0) } }) },
  ],
  ['restart', 'all items were read again', { change: () => ({ sourcePartition: null, sourceOffset: null }) }],
  [
    'restart',
    'more than once after a clean stop (id 6)',
    { change: ({ key }) => ({ sourceOffset: { next: Number(key) - 1 } }) },
  ],
  ['rebalance', 'which have to split the work', { hasTwinTasks: true }],
  ['rebalance', 'with several tasks', { hasTwinTasks: true, startsLate: true }],
  ['retry', 'poll threw Error: refused. An outage should be a RetriableError', { outageError: new Error('refused') }],
  ['tombstones', 'a tombstone has no key', { change: ({ value }) => (value === null ? { key: null } : {}) }],
  [
    'crash',
    '(ids 3, 4, 5, 6',
    { change: (_record, batch) => ({ sourceOffset: batch.at(-1)!.sourceOffset! }), timeoutMs: 300 },
  ],
  [
    'crash',
    'delivers unacknowledged items again only after more than 3000 ms, shorten that delay or raise the option timeoutMs',
    { change: (_record, batch) => ({ sourceOffset: batch.at(-1)!.sourceOffset! }), acknowledges: true, timeoutMs: 500 },
  ],
]

test.each(mistakes)('%s finds: %s', async (scenario, problem, flaws) => {
  expect((await check(flaws, scenario)).problems).toEqual([expect.stringContaining(problem)])
})

test('reports a poll that ignores the stop signal', async () => {
  const plugin = defineSource({
    name: 'test.Stuck',
    version: '1',
    settings: {},
    start: () => ({ poll: () => new Promise(() => {}) }),
  })
  const { problems } = await checkSource(plugin, {
    skip: ALL.filter((name) => name !== 'crash'),
    timeoutMs: 50,
    prepare: () => ({ properties: {}, add: () => {}, idOf: () => undefined }),
  })
  expect(problems).toEqual([expect.stringContaining('poll kept waiting after the task was told to stop')])
})

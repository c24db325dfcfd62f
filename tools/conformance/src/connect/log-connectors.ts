/**
 * TypeScript versions of the Java connectors that were used to record Kafka Connect's behaviour. They log each call and
 * fail as their `fail` setting specifies.
 */
import {
  type ConfigDef,
  ConnectError,
  type ConnectorContext,
  type Properties,
  parseConfig,
  RetriableError,
  type SinkPlugin,
  type SourcePlugin,
  type TaskContext,
  type TopicPartition,
} from '@ottla/connect'
import type { AnyPlugin } from '@ottla/connect/worker'

type Note = (call: string) => void

const low = { importance: 'LOW', doc: '' } as const
const sourceConfig = {
  topic: { type: 'STRING', default: 'log-out', importance: 'HIGH', doc: '' },
  fail: { type: 'STRING', default: '', ...low },
  records: { type: 'INT', default: 3, ...low, check: (count: number) => (count < 0 ? 'it is negative' : undefined) },
  batch: { type: 'INT', default: 1, ...low },
  'gap.ms': { type: 'LONG', default: 200, ...low },
  'task.count': { type: 'INT', default: 0, ...low },
  bounds: { type: 'STRING', default: '', ...low },
} as const satisfies ConfigDef

export function logConnectors(note: Note): AnyPlugin[] {
  return [logSource(note), logSink(note), flaky]
}

/** `fail` is a list such as `t.poll#2:retriable`: the second poll of a task throws a RetriableError. */
function caller(note: Note, context: Pick<ConnectorContext, 'properties'> | TaskContext) {
  const actor = 'taskId' in context ? `task-${context.taskId}` : 'connector'
  const rules = (context.properties.fail ?? '').split(',')
  const counts = new Map<string, number>()
  return (method: string, detail = ''): void => {
    const count = (counts.get(method) ?? 0) + 1
    counts.set(method, count)
    note(`${actor}.${method} ${detail}`)
    const kind = rules
      .find((rule) => [count, '*'].some((at) => rule.startsWith(`${actor[0]}.${method}#${at}:`)))
      ?.split(':')[1]
    if (kind === undefined) return
    note(`${actor}.${method} throws ${kind}`)
    throw new (kind === 'retriable' ? RetriableError : ConnectError)(`${kind} from ${method} #${count}`)
  }
}

function connectorOf(note: Note, name: string) {
  return {
    className: `h8.${name}`,
    taskClassName: `h8.${name}$${name}Task`,
    version: '1.0',
    watch: async (properties: Properties) => {
      const call = caller(note, { properties })
      call('start')
      return () => call('stop')
    },
    taskConfigs: async (properties: Properties, tasksMax: number) => {
      caller(note, { properties })('taskConfigs')
      return Array.from({ length: Number(properties['task.count'] ?? tasksMax) }, (_, id) => ({
        ...properties,
        id: String(id),
      }))
    },
    alterOffsets: async () => {
      note('connector.alterOffsets')
      return false
    },
  }
}

function logSource(note: Note): SourcePlugin {
  return {
    ...connectorOf(note, 'LogSource'),
    kind: 'source',
    config: sourceConfig,
    supportsExactlyOnce: ({ eos }) => eos === undefined,
    definesTransactions: ({ eos }) => eos === undefined,
    startTask: async (properties, context) => {
      const { topic, records, bounds, 'gap.ms': gapMs } = parseConfig(sourceConfig, properties)
      const call = caller(note, context)
      const sourcePartition = { task: String(context.taskId) }
      let n = Number((await context.offsetOf(sourcePartition))?.n ?? 0)
      call('start')
      return {
        poll: async () => {
          if (n >= records) return []
          call('poll')
          await context.platform.clock.sleep(gapMs)
          n += 1
          if (n % 2 === 0 && (bounds === 'commit' || bounds === 'abort')) context.transaction?.[bounds]()
          return [{ topic, key: sourcePartition.task, value: `value ${n}`, sourcePartition, sourceOffset: { n } }]
        },
        commitRecord: ({ value }, place) =>
          call('commitRecord', `${value} -> ${place ? `${nameOf(place)}@${place.offset}` : null}`),
        commit: () => call('commit'),
        stop: () => call('stop'),
      }
    },
  }
}

function logSink(note: Note): SinkPlugin {
  return {
    ...connectorOf(note, 'LogSink'),
    kind: 'sink',
    config: {},
    startTask: async ({ report }, context) => {
      const call = caller(note, context)
      call('start')
      return {
        open: () => call('open'),
        put: (records) => {
          call('put', records.map((record) => `${nameOf(record)}@${record.offset}`).join(' '))
          const errant = records.filter(
            ({ value }) => report !== undefined && typeof value === 'string' && value.includes(report),
          )
          for (const record of errant) void context.reportError(record, new Error('reported by the task'))
        },
        preCommit: (offsets) => {
          call('preCommit', offsets.map((place) => `${nameOf(place)}=${place.offset}`).join(' '))
          call('flush')
          return offsets
        },
        close: () => call('close'),
        stop: () => call('stop'),
      }
    },
  }
}

const flaky: AnyPlugin = {
  className: 'h8.Flaky',
  config: {},
  create: ({ times }) => {
    let count = 0
    return {
      apply: (record) => {
        if (++count <= Number(times)) throw new RetriableError('not yet')
        return record
      },
    }
  },
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

import {
  type KeyValueStore,
  type MaybePromise,
  type Processor,
  type ProcessorContext,
  type SessionStore,
  StreamRecord,
  type ValueTimestampHeaders,
  type VersionedKeyValueStore,
  type VersionedRecord,
  Windowed,
  type WindowStore,
} from '@ottla/streams'
import { text } from './functions.ts'
import { NotPlayed, type Step } from './recorded.ts'
import { serdeNamed } from './serdes.ts'

type Any = StreamRecord<unknown, unknown>
type Context = ProcessorContext<unknown, unknown>
type Work = (record: Any) => MaybePromise<void>
type Store = KeyValueStore<unknown, unknown>

/** Creates a recorded processor, with a punctuator if the step specifies one. */
export function processorOf(step: Step): () => Processor<unknown, unknown, unknown, unknown> {
  const begin = beginnings[String(step.processor)]
  if (begin === undefined) throw new NotPlayed(`the processor ${String(step.processor)}`)
  return () => {
    let work: Work
    return {
      init: (context) => {
        work = begin(context, step)
        if (step.every !== undefined) scheduleTick(context, step)
      },
      process: (record) => work(record),
    }
  }
}

const beginnings: Readonly<Record<string, (context: Context, step: Step) => Work>> = {
  forward: (context) => (record) => context.forward(record),
  tick: (context) => (record) => context.forward(record),
  tickBoom: () => () => {},
  drop: () => () => {},
  twice: (context) => (record) => {
    void context.forward(record)
    return context.forward(record.withTimestamp(record.timestamp + 1).withValue(`${text(record.value)}!`))
  },
  upperValue: (context) => (record) =>
    context.forward(record.withValue((record.value as string | null)?.toUpperCase() ?? null)),
  negativeTime: (context) => (record) => context.forward(record.withTimestamp(-5)),
  byValue: (context) => (record) =>
    record.value === 'all' ? context.forward(record) : context.forward(record, String(record.value)),
  addHeader: (context) => (record) =>
    context.forward(record.withHeaders([...record.headers, { key: 'seen', value: Buffer.from(String(record.value)) }])),
  mutateHeader: (context) => (record) => {
    record.headers.push({ key: 'seen', value: Buffer.from('1') })
    return context.forward(record)
  },
  clearHeaders: (context) => (record) => context.forward(record.withHeaders([])),
  meta: (context) => (record) => {
    const { topic, partition, offset } = context.recordMetadata!
    const times = `stream=${context.currentStreamTimeMs},wall=${context.currentSystemTimeMs}`
    const place = `${topic}/${partition}/${offset}@${record.timestamp}`
    return context.forward(record.withValue(`${place},${times},task=${context.taskId},app=${context.applicationId}`))
  },
  countInStore: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    return (record) => {
      const sum = Number(store.get(record.key) ?? 0) + 1
      store.put(record.key, sum)
      return context.forward(record.withValue(sum))
    }
  },
  lastInStore: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    return (record) => {
      const before = store.get(record.key)
      store.put(record.key, record.value)
      return context.forward(record.withValue(`${text(before)}>${text(record.value)}`))
    }
  },
  flushStore: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    return (record) => store.put(record.key, record.value)
  },
  timestampedOps: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    const shown = (entry: unknown) => {
      const { value, timestamp } = (entry ?? {}) as { value?: unknown; timestamp?: number }
      return entry === null ? 'null' : `${text(value)}@${timestamp}`
    }
    return (record) => {
      const before = shown(store.get(record.key))
      store.put(record.key, record.value === null ? null : { value: record.value, timestamp: record.timestamp })
      return context.forward(record.withValue(`${before}>${text(record.value)}`))
    }
  },
  headersOps: (context, step) => {
    const store = context.getStateStore<KeyValueStore<unknown, ValueTimestampHeaders<unknown>>>(String(step.use))
    const shown = (entry: ValueTimestampHeaders<unknown> | null) =>
      entry === null ? 'null' : `${text(entry.value)}@${entry.timestamp}#${entry.headers.length}`
    return (record) => {
      const { key, value, timestamp, headers } = record
      const before = shown(store.get(key))
      store.put(key, value === null ? null : { value, timestamp, headers })
      return context.forward(record.withValue(`${before}>${text(value)}`))
    }
  },
  storeOps: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    return (record) => context.forward(record.withValue(storeCall(store, record)))
  },
  versionedOps: (context, step) => {
    const store = context.getStateStore<VersionedKeyValueStore<unknown, unknown>>(String(step.use))
    const shown = (found: VersionedRecord<unknown> | null) =>
      // Kafka Streams does not report the value's end time here.
      found === null ? 'null' : `${text(found.value)}@${found.timestamp}..`
    return (record) => {
      const { key, value, timestamp } = record
      const [call, argument] = String(value).split(' ')
      const answer = () => {
        switch (call) {
          case 'put': {
            const place = store.put(key, argument ?? null, timestamp)
            return place === 'newest' ? '-1' : place === 'tooOld' ? '-9223372036854775808' : String(place.validTo)
          }
          case 'delete':
            return shown(store.delete(key, timestamp))
          default:
            return shown(argument === undefined ? store.get(key) : store.get(key, Number(argument)))
        }
      }
      return context.forward(record.withValue(answer()))
    }
  },
  windowPut: (context, step) => {
    const store = context.getStateStore<WindowStore<unknown, unknown>>(String(step.use))
    return (record) => {
      const { key, value, timestamp } = record
      store.put(key, value, timestamp)
      const found = [...store.fetch(key, timestamp - Number(step.back), timestamp + Number(step.ahead))]
      return context.forward(record.withValue(found.map(([time, entry]) => `${time}=${text(entry)} `).join('')))
    }
  },
  windowAll: (context, step) => {
    const store = context.getStateStore<WindowStore<unknown, unknown>>(String(step.use))
    return (record) => {
      store.put(record.key, record.value, record.timestamp)
      const found = [...store.all()].map(
        ([{ key, window }, entry]) => `${text(key)}@${window.startMs}-${window.endMs}=${text(entry)}`,
      )
      return context.forward(record.withValue(found.join(' ')))
    }
  },
  sessionPut: (context, step) => {
    const store = context.getStateStore<SessionStore<unknown, unknown>>(String(step.use))
    return (record) => {
      const { key, value, timestamp } = record
      store.put(new Windowed(key, Math.max(0, timestamp - Number(step.length)), timestamp), value)
      const found = [...store.fetch(key)].map(
        ([{ window }, entry]) => `${window.startMs}-${window.endMs}=${text(entry)} `,
      )
      return context.forward(record.withValue(found.join('')))
    }
  },
  globalPut: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    return ({ key, value }) => store.put(key, (value as string | null)?.toUpperCase() ?? null)
  },
  lookUp: (context, step) => {
    const store = context.getStateStore<Store>(String(step.use))
    return (record) =>
      context.forward(
        record.withValue(`${text(record.value)}=${text(record.value === null ? null : store.get(record.value))}`),
      )
  },
  commitEach: (context) => (record) => {
    context.commit()
    return context.forward(record)
  },
  getUnknownStore: (context) => {
    context.getStateStore('nowhere')
    return () => {}
  },
}

function scheduleTick(context: Context, { every, by, startAt, cancelAfter, processor, use }: Step): void {
  let count = 0
  const schedule = {
    every: Number(every),
    by: by as 'streamTime',
    ...(startAt === undefined ? {} : { startAt: Number(startAt) }),
  }
  const cancellable = context.schedule(schedule, (timestamp) => {
    count++
    if (count === cancelAfter) cancellable.cancel()
    if (processor === 'tickBoom') throw new Error('boom')
    if (processor === 'flushStore') {
      const store = context.getStateStore<Store>(String(use))
      for (const [key, value] of store.all()) {
        void context.forward(new StreamRecord(key, value, timestamp))
        store.delete(key)
      }
      return
    }
    const times = `stream=${context.currentStreamTimeMs},wall=${context.currentSystemTimeMs}`
    // Kafka Streams also has record metadata in a punctuator, though without a topic.
    return context.forward(new StreamRecord('tick', `tick${count}@${timestamp},${times},meta=true`, timestamp))
  })
}

/** Runs the store call encoded in the record's value, such as `put x`, and returns its result. */
function storeCall(store: Store, { key, value }: Any): string {
  const [call, first, second] = String(value).split(' ')
  const entries = (found: Iterable<readonly [unknown, unknown]>) =>
    [...found].map(([name, entry]) => `${text(name)}=${text(entry)}`).join(' ')
  const end = (name: string | undefined) => (name === '-' || name === undefined ? null : name)
  switch (call) {
    case 'put':
      store.put(key, first ?? null)
      return 'ok'
    case 'get':
      return text(store.get(key))
    case 'putIfAbsent':
      return text(store.putIfAbsent(key, first))
    case 'delete':
      return text(store.delete(key))
    case 'putAll':
      store.putAll(
        String(value)
          .split(' ')
          .slice(1)
          .map((name) => [name, name] as const),
      )
      return 'ok'
    case 'all':
      return entries(store.all())
    case 'reverseAll':
      return entries(store.reverseAll())
    case 'range':
      return entries(store.range(end(first), end(second)))
    case 'reverseRange':
      return entries(store.reverseRange(end(first), end(second)))
    case 'prefix':
      return entries(store.prefixScan(first, serdeNamed('string')!))
    case 'count':
      return text(store.approximateNumEntries())
    default:
      throw new NotPlayed(`the store call ${call}`)
  }
}

import { string, topic } from '@ottla/client'
import {
  type FixedKeyProcessor,
  type FixedKeyProcessorContext,
  JoinWindows,
  type KeyValueStore,
  keyValueStore,
  StreamsBuilder,
  TimeWindows,
  type Topology,
} from '@ottla/streams'
import type { StreamsPlan } from './streams-plan.ts'

export const APPLICATION_ID = 'ledger'
export const WINDOW_MS = 50
export const GROUP_COUNT = 4
export const inputTopics = ['events', 'replies', 'owners', 'regions'] as const
export const outputTopics = ['numbered', 'totals', 'windows', 'joined', 'owner-changes', 'located'] as const

const text = { key: string(), value: string() }
const increment = (count: string) => String(Number(count) + 1)

/**
 * Builds a topology with one store of each kind. An event's value is a unique number, so each result identifies its
 * input. `onEvent` runs for each event, and may be slow or throw.
 */
export function streamsProgram(plan: StreamsPlan, onEvent: () => Promise<void> | undefined): Topology {
  const { isInMemory, isOptimized } = plan
  const builder = new StreamsBuilder({ defaults: text, optimization: isOptimized ? 'all' : 'none' })
  const read = (name: (typeof inputTopics)[number]) => builder.stream(topic(name, text))
  const events = read('events').peek(onEvent)

  const sequences = keyValueStore('sequences', { ...text, isInMemory })
  events.processValues(numbering, { stores: [sequences] }).to('numbered')
  events
    .groupBy((_, id) => String(Number(id) % GROUP_COUNT))
    .aggregate(
      () => '0',
      (_group, _id, count) => increment(count),
      { store: 'totals', isInMemory },
    )
    .toStream()
    .to('totals')
  events
    .groupByKey()
    .windowedBy(TimeWindows.ofSizeWithNoGrace(WINDOW_MS))
    .aggregate(
      () => '0',
      (_key, _id, count) => increment(count),
      { store: 'windows', retention: '1d', isInMemory },
    )
    .suppress({ until: 'windowCloses' })
    .toStream(({ key, window }) => `${key}@${window.startMs}`)
    .to('windows', text)
  events
    .join(read('replies'), (id, reply) => `${id} ${reply}`, JoinWindows.ofTimeDifferenceAndGrace(0, '1d'))
    .to('joined')
  const regions = builder.globalTable(topic('regions', text), { store: 'regions' })
  events
    .join(
      regions,
      (key) => key,
      (id, region) => `${id} ${region}`,
    )
    .to('located')
  builder.table(topic('owners', text), { store: 'owners', isInMemory }).toStream().to('owner-changes')
  return builder.build()
}

/**
 * Creates a processor that numbers the events of each key. A skipped or repeated number reveals a state store that was
 * ahead of or behind the committed input.
 */
function numbering(): FixedKeyProcessor<string, string, string> {
  let context: FixedKeyProcessorContext<string, string>
  return {
    init(given) {
      context = given
    },
    process(record) {
      const store = context.getStateStore<KeyValueStore<string, string>>('sequences')
      const sequence = increment(store.get(record.key) ?? '0')
      store.put(record.key, sequence)
      return context.forward(record.withValue(`${record.value} ${sequence}`))
    },
  }
}

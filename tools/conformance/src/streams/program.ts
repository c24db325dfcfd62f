import type { Serde } from '@ottla/client'
import {
  type BranchedKStream,
  CogroupedKStream,
  type FixedKeyProcessorContext,
  type GlobalKTable,
  JoinWindows,
  type KGroupedStream,
  KGroupedTable,
  KStream,
  KTable,
  type Materialized,
  type Optimization,
  SessionWindowedCogroupedKStream,
  SessionWindowedKStream,
  SessionWindows,
  SlidingWindows,
  type StoreBuilder,
  StreamsBuilder,
  TimeWindowedCogroupedKStream,
  type TimeWindowedKStream,
  TimeWindows,
  type Topology,
  UnlimitedWindows,
  type ValueTransformer,
} from '@ottla/streams'
import { extractorNamed } from './extractors.ts'
import { aggregators, initializers, joiners, mappers, mergers, named, reducers, text } from './functions.ts'
import { processorOf } from './processors.ts'
import { NotPlayed, type RecordedProgram, type Step } from './recorded.ts'
import { serdeNamed } from './serdes.ts'
import { storeBuilderOf } from './stores.ts'

type Stream = KStream<unknown, unknown>
type Table = KTable<unknown, unknown>
type GroupedStream = KGroupedStream<unknown, unknown>
type GroupedTable = KGroupedTable<unknown, unknown>

/** Builds a recorded program with Ottla's API. `note` receives its side effects. */
export function buildProgram({ program, config }: RecordedProgram, note: (text: string) => void): Topology {
  const optimization = String(config['topology.optimization'] ?? 'none')
  const builderConfig = config.configToBuilder === true ? config : {}
  const builder = new StreamsBuilder({
    stores: {
      isInMemory: config['dsl.store.suppliers.class'] === 'inMemoryDslStoreSuppliers',
      format: config['dsl.store.format'] === 'HEADERS' ? 'headers' : 'default',
    },
    ensureExplicitInternalResourceNaming: builderConfig['ensure.explicit.internal.resource.naming'] === true,
    defaults: {
      key: serdeNamed(config['default.key.serde']) as Serde<never> | undefined,
      value: serdeNamed(config['default.value.serde']) as Serde<never> | undefined,
    },
    optimization: ['none', 'all'].includes(optimization)
      ? (optimization as 'none' | 'all')
      : (optimization.split(',') as Optimization[]),
  })
  const results = new Map<string, unknown>()
  let last: unknown
  for (const step of program) {
    const subject = step.on === undefined ? last : results.get(step.on)
    const play = steps[step.op]
    if (play === undefined) throw new NotPlayed(step.op)
    const result = play({ step, subject, builder, results, note })
    if (result !== undefined) last = result
    if (step.as !== undefined) results.set(step.as, result)
  }
  return builder.build()
}

/** A recorded Kafka Streams store supplier, which maps to store options in Ottla. */
interface Supplier {
  readonly kind: string
  readonly name: string
  readonly historyMs?: number
  readonly retentionMs?: number
  readonly maxEntries?: number
}

interface Play {
  readonly step: Step
  readonly subject: unknown
  readonly builder: StreamsBuilder
  readonly results: ReadonlyMap<string, unknown>
  readonly note: (text: string) => void
}

const steps: Readonly<Record<string, (play: Play) => unknown>> = {
  stream: ({ step, builder }) => builder.stream(topicsOf(step), optionsOf(step)),
  table: ({ step, builder }) => builder.table(String(step.topic), { ...optionsOf(step), ...storeOf(step) } as object),
  globalTable: ({ step, builder }) =>
    builder.globalTable(String(step.topic), { ...optionsOf(step), ...storeOf(step) } as object),
  filter: ({ step, subject }) => filtered(step, subject, 'filter'),
  filterNot: ({ step, subject }) => filtered(step, subject, 'filterNot'),
  mapValues: ({ step, subject }) =>
    subject instanceof KTable
      ? (subject as Table).mapValues(byValue(step.fn), { ...optionsOf(step), ...storeOf(step) })
      : (subject as Stream).mapValues(byValue(step.fn), optionsOf(step)),
  flatMapValues: ({ step, subject }) =>
    (subject as Stream).flatMapValues(byValue(step.fn) as () => Iterable<unknown>, optionsOf(step)),
  selectKey: ({ step, subject }) => (subject as Stream).selectKey(byKey(step.fn), optionsOf(step)),
  map: ({ step, subject }) => (subject as Stream).map(byKey(step.fn) as never, optionsOf(step)),
  flatMap: ({ step, subject }) => (subject as Stream).flatMap(byKey(step.fn) as never, optionsOf(step)),
  peek: ({ step, subject, note }) =>
    (subject as Stream).peek((value, key) => note(`peek ${text(key)}:${text(value)}`), optionsOf(step)),
  foreach: ({ step, subject, note }) =>
    (subject as Stream).foreach((value, key) => note(`foreach ${text(key)}:${text(value)}`), optionsOf(step)),
  print: ({ step, subject }) => {
    ;(subject as Stream).print({ ...optionsOf(step), write: () => {} })
  },
  split: ({ step, subject }) => (subject as Stream).split(optionsOf(step)),
  branch: ({ step, subject }) => {
    ;(subject as BranchedKStream<unknown, unknown>).branch(byValue(step.fn) as () => boolean, branchOf(step))
    return subject
  },
  defaultBranch: ({ step, subject }) => (subject as BranchedKStream<unknown, unknown>).defaultBranch(branchOf(step)),
  noDefaultBranch: ({ subject }) => (subject as BranchedKStream<unknown, unknown>).noDefaultBranch(),
  pick: ({ step, subject }) => {
    const branches = Object.entries(subject as Record<string, Stream>)
    return branches.find(([name]) => String(step.branch).endsWith(name))![1]
  },
  merge: ({ step, subject, results }) =>
    (subject as Stream).merge(results.get(String(step.other)) as Stream, optionsOf(step)),
  repartition: ({ step, subject }) =>
    (subject as Stream).repartition({
      ...optionsOf(step),
      partitions: step.partitions as number | undefined,
      partitioner: partitionerNamed(step.partitioner),
    }),
  to: ({ step, subject }) => {
    const topicBy = step.topicBy
    const topic = topicBy === undefined ? String(step.topic) : TopicBy(topicBy)
    ;(subject as Stream).to(topic, { ...optionsOf(step), partitioner: partitionerNamed(step.partitioner) })
  },
  toTable: ({ step, subject }) => (subject as Stream).toTable({ ...optionsOf(step), ...storeOf(step) } as object),
  toStream: ({ step, subject }) =>
    step.fn === undefined
      ? (subject as Table).toStream(optionsOf(step))
      : (subject as Table).toStream(byKey(step.fn), optionsOf(step)),
  groupByKey: ({ step, subject }) => (subject as Stream).groupByKey(optionsOf(step)),
  groupBy: ({ step, subject }) =>
    subject instanceof KTable
      ? (subject as Table).groupBy(pairBy(step.fn), optionsOf(step))
      : (subject as Stream).groupBy(byKey(step.fn), optionsOf(step)),
  count: ({ step, subject }) =>
    (subject as GroupedStream | GroupedTable).count({ ...optionsOf(step), ...storeOf(step) } as Materialized<
      unknown,
      number
    >),
  reduce: ({ step, subject }) => {
    const options = { ...optionsOf(step), ...storeOf(step) }
    if (!(subject instanceof KGroupedTable)) return (subject as GroupedStream).reduce(named(reducers, step.fn), options)
    const [adder, subtractor] = [named(reducers, step.adder), named(reducers, step.subtractor)]
    return subject.reduce(adder, subtractor, options)
  },
  aggregate: ({ step, subject }) => {
    const options = { ...optionsOf(step), ...storeOf(step) }
    const initializer = named(initializers, step.initializer)
    if (subject instanceof SessionWindowedCogroupedKStream) {
      return subject.aggregate(initializer, named(mergers, step.merger), options)
    }
    if (subject instanceof CogroupedKStream || subject instanceof TimeWindowedCogroupedKStream) {
      return subject.aggregate(initializer, options)
    }
    const adder = named(aggregators, step.adder)
    if (subject instanceof SessionWindowedKStream) {
      return subject.aggregate(initializer, adder, named(mergers, step.merger), options)
    }
    if (!(subject instanceof KGroupedTable)) return (subject as GroupedStream).aggregate(initializer, adder, options)
    return subject.aggregate(initializer, adder, named(aggregators, step.subtractor), options)
  },
  windowedBy: ({ step, subject }) => (subject as GroupedStream).windowedBy(windowsOf(step) as TimeWindows),
  emitStrategy: ({ step, subject }) =>
    (subject as TimeWindowedKStream<unknown, unknown>).emitStrategy(step.type as 'onWindowClose'),
  join: (play) => joined(play, 'join'),
  leftJoin: (play) => joined(play, 'leftJoin'),
  outerJoin: (play) => joined(play, 'outerJoin'),
  suppress: ({ step, subject }) => {
    const { maxRecords, maxBytes, whenFull, logging } = step.buffer as Record<string, never>
    const until = step.until === 'windowCloses' ? 'windowCloses' : Number(step.limitMs)
    return (subject as Table).suppress({ ...optionsOf(step), until, maxRecords, maxBytes, whenFull, logging })
  },
  cogroup: ({ step, subject, results }) => {
    const add = named(aggregators, step.adder)
    return subject instanceof CogroupedKStream
      ? subject.cogroup(results.get(String(step.group)) as GroupedStream, add)
      : (subject as GroupedStream).cogroup(add)
  },
  addStateStore: ({ step, builder }) => {
    builder.addStateStore(storeBuilderOf(step.store as Record<string, unknown>))
  },
  addGlobalStore: ({ step, builder }) => {
    const make = processorOf(step) as Parameters<StreamsBuilder['addGlobalStore']>[2]
    builder.addGlobalStore(
      storeBuilderOf(step.store as Record<string, unknown>),
      String(step.topic),
      make,
      optionsOf(step),
    )
  },
  process: ({ step, subject }) =>
    (subject as Stream).process(processorOf(step), { ...optionsOf(step), stores: storesOf(step) }),
  processValues: ({ step, subject }) =>
    (subject as Stream).processValues(processorOf(step) as never, { ...optionsOf(step), stores: storesOf(step) }),
  transformValues: ({ step, subject }) =>
    (subject as Table).transformValues(transformer, { ...optionsOf(step), ...storeOf(step) }),
  queryableStoreName: ({ subject, note }) => {
    note(`store ${(subject as Table | GlobalKTable<unknown, unknown>).queryableStoreName ?? null}`)
  },
}

function joined({ step, subject, results }: Play, method: 'join' | 'leftJoin' | 'outerJoin'): unknown {
  const other = results.get(String(step.other))
  const joiner = named(joiners, step.joiner ?? 'pair')
  const {
    key,
    value,
    otherValue,
    name = step.name,
    storeName,
    type,
    logging,
    graceMs,
    thisStore,
    otherStore,
  } = (step.joined ?? {}) as Record<string, unknown>
  const options = {
    name: name as string | undefined,
    key: serdeNamed(key),
    value: serdeNamed(value),
    otherValue: serdeNamed(otherValue),
    store: storeName as string | undefined,
    thisStore: (thisStore as Supplier | undefined)?.name,
    otherStore: (otherStore as Supplier | undefined)?.name,
    isInMemory: type === undefined ? undefined : type === 'inMemory',
    logging: logging as boolean | undefined,
    grace: graceMs as number | undefined,
  }
  if (step.foreignKey !== undefined || step.foreignKeyWithKey !== undefined) {
    const { name: joinName, partitioner, otherPartitioner } = (step.tableJoined ?? {}) as Record<string, unknown>
    const how = {
      ...storeOf(step),
      name: joinName as string | undefined,
      partitioner: partitionerNamed(partitioner),
      otherPartitioner: partitionerNamed(otherPartitioner),
    }
    const foreignKeyOf = byValue(step.foreignKey ?? step.foreignKeyWithKey)
    const byForeignKey = method === 'join' ? 'joinByForeignKey' : 'leftJoinByForeignKey'
    return (subject as Table)[byForeignKey](other as Table, foreignKeyOf, joiner, how)
  }
  if (subject instanceof KTable) {
    return (subject as Table)[method](other as Table, joiner, { ...optionsOf(step), ...storeOf(step) })
  }
  if (other instanceof KStream)
    return (subject as Stream)[method as 'join'](other, joiner, joinWindowsOf(step), options)
  const stream = subject as Stream
  const side = method as 'join'
  if (other instanceof KTable) return stream[side](other as Table, joiner, options)
  return stream[side](other as GlobalKTable<unknown, unknown>, byKey(step.by), joiner, options)
}

function joinWindowsOf(step: Step): JoinWindows {
  const { sizeMs, beforeMs, afterMs, graceMs = 0 } = step.windows as Record<string, number>
  const windows = JoinWindows.ofTimeDifferenceAndGrace(sizeMs!, graceMs)
  const before = beforeMs === undefined ? windows : windows.before(beforeMs)
  return afterMs === undefined ? before : before.after(afterMs)
}

/** Creates the recorder's only value transformer, which formats a record's key, value and timestamp. */
function transformer(): ValueTransformer<unknown, unknown, unknown> {
  let context: FixedKeyProcessorContext<unknown, unknown>
  return {
    init: (given) => {
      context = given
    },
    transform: (key, value) => `${text(key)}:${text(value)}@${context.currentTimestampMs}`,
  }
}

function storesOf({ stores = [], ownStores = [] }: Step): (string | StoreBuilder)[] {
  return [...(stores as string[]), ...(ownStores as Record<string, unknown>[]).map(storeBuilderOf)]
}

function windowsOf(step: Step): TimeWindows | UnlimitedWindows | SlidingWindows | SessionWindows {
  const { type, sizeMs, advanceMs, differenceMs, gapMs, startMs, graceMs = 0 } = step as Record<string, number>
  const grace = graceMs as number
  switch (type as unknown as string) {
    case 'tumbling':
      return TimeWindows.ofSizeAndGrace(sizeMs!, grace)
    case 'hopping':
      return TimeWindows.ofSizeAndGrace(sizeMs!, grace).advanceBy(advanceMs!)
    case 'sliding':
      return SlidingWindows.ofTimeDifferenceAndGrace(differenceMs!, grace)
    case 'session':
      // Kafka Streams allows a gap of zero: records with the same timestamp form a session.
      return SessionWindows.ofInactivityGapAndGrace(gapMs!, grace)
    default:
      return startMs === undefined ? UnlimitedWindows.of() : UnlimitedWindows.of().startOn(startMs)
  }
}

function filtered(step: Step, subject: unknown, method: 'filter' | 'filterNot'): Stream | Table {
  const predicate = byValue(step.fn) as () => boolean
  return subject instanceof KTable
    ? (subject as Table)[method](predicate, { ...optionsOf(step), ...storeOf(step) })
    : (subject as Stream)[method](predicate, optionsOf(step))
}

function topicsOf({ topic, topics, pattern }: Step): string | string[] | RegExp {
  if (pattern !== undefined) return new RegExp(String(pattern))
  return (topics as string[] | undefined) ?? String(topic)
}

function optionsOf({ name, key, value, reset, extractor }: Step): Record<string, never> {
  const options = {
    name,
    key: serdeNamed(key),
    value: serdeNamed(value),
    reset: resetOf(reset),
    timestamps: extractor === undefined ? undefined : extractorNamed(extractor),
  }
  return Object.fromEntries(Object.entries(options).filter(([, option]) => option !== undefined)) as Record<
    string,
    never
  >
}

function resetOf(reset: unknown): unknown {
  return typeof reset === 'string' && reset.startsWith('P') ? { before: 1 } : reset
}

function storeOf(step: Step): Materialized<unknown, unknown> {
  const { name, key, value, type, caching, logging, retentionMs, supplier } = (step.store ?? {}) as Record<
    string,
    unknown
  >
  if (supplier !== undefined) {
    const { kind, name: own, historyMs, retentionMs: retention, maxEntries } = supplier as Supplier
    return { store: own, history: historyMs, retention, maxEntries, isInMemory: kind.startsWith('inMemory') }
  }
  const options = {
    store: name,
    key: serdeNamed(key),
    value: serdeNamed(value),
    isInMemory: type === undefined ? undefined : type === 'inMemory',
    isCached: caching,
    logging,
    retention: retentionMs,
  }
  return Object.fromEntries(Object.entries(options).filter(([, option]) => option !== undefined))
}

function branchOf({ name, mapped, sentTo }: Step): Record<string, never> {
  const through =
    mapped !== undefined
      ? (stream: Stream) => stream.mapValues(byValue(mapped))
      : sentTo !== undefined
        ? (stream: Stream) => stream.to(String(sentTo))
        : undefined
  return { ...(name === undefined ? {} : { name }), ...(through === undefined ? {} : { with: through }) } as Record<
    string,
    never
  >
}

function byValue(name: unknown): (value: unknown, key: unknown) => unknown {
  const mapper = named(mappers, name)
  return (value, key) => mapper(key, value)
}

function byKey(name: unknown): (key: unknown, value: unknown) => unknown {
  return named(mappers, name)
}

/** Builds a table's grouping function. The mapper's result is the key, unless it is a key-value pair. */
function pairBy(name: unknown): (key: unknown, value: unknown) => readonly [unknown, unknown] {
  const mapper = named(mappers, name)
  return (key, value) => {
    const result = mapper(key, value)
    return Array.isArray(result) ? (result as [unknown, unknown]) : [result, value]
  }
}

function partitionerNamed(name: unknown): (() => number | number[] | undefined) | undefined {
  if (name === undefined) return undefined
  return { zero: () => 0, default: () => undefined, drop: () => [] }[name as 'zero']
}

/** Creates a topic name extractor called `TopicBy`, the class name that appears in recorded topology descriptions. */
function TopicBy(name: unknown): (key: unknown, value: unknown) => string {
  const mapper = named(mappers, name)
  const choose = (key: unknown, value: unknown) => `out-${text(mapper(key, value))}`
  return Object.defineProperty(choose, 'name', { value: 'TopicBy' })
}

import { bytes } from '@ottla/client'
import {
  type FixedKeyProcessorContext,
  KStream,
  type OffsetReset,
  operator,
  StreamsBuilder,
  type TimestampExtractor,
  timedValueMapper,
} from '@ottla/streams'
import { isTableStep, listSteps, type Step, type StepOf } from '../../catalog/query-plan.ts'
import type { Source } from '../../catalog/source.ts'
import { hasRowBatches } from '../../catalog/source.ts'
import { hasUnreliableOldRows, skipRowSteps } from '../../catalog/volatility.ts'
import { compileExpression, compilePredicate, compileProjection } from '../../expressions/compile.ts'
import { JsonCodec } from '../../formats/json/json-codec.ts'
import { MAX_COLUMNS } from '../../syntax/limits.ts'
import type { Row, Value } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import { createTopicSerdes } from '../record-decoder.ts'
import { createKeySerde, keyColumnsOf, type RecordKey } from '../record-key.ts'
import { paddedRowSerde, rowSerde } from '../row-encoding.ts'
import { compileFlatten } from '../row-functions.ts'
import { compileColumnReader, createRowReader, type DecodedRecord } from '../source-rows.ts'
import { createTimelessCheck, createTimestampReader, toSearchTime } from '../timestamps.ts'
import { buildAggregate } from './aggregate.ts'
import { buildChangelog, buildRetract, buildUpsert } from './changelog.ts'
import { uniteTables } from './changes.ts'
import { buildDeduplicate } from './deduplicate.ts'
import type { RowStream, RowTable } from './flow.ts'
import { buildGather } from './gather.ts'
import { buildJoin } from './join.ts'
import { buildOneRow } from './one-row.ts'
import { buildOver } from './over.ts'
import { limitPreaggregation } from './preaggregate.ts'
import { buildRank } from './rank.ts'
import { buildRegularJoin } from './regular-join.ts'
import { splitBatches } from './row-batches.ts'
import { buildSyncedTable } from './synced-table.ts'
import { recordHistory } from './table-history.ts'
import { buildTableWindow } from './table-window.ts'
import { buildClose, buildFirstSeen, buildSort } from './timed-steps.ts'
import { compileTranscoder } from './transcoder.ts'
import { findNeededValues, findUnusedValues, readsTopic } from './unused-values.ts'

/** The columns of a null key, however many it has. */
const NULL_KEY: Row = new Array(MAX_COLUMNS).fill(null)

/** Translates the steps of a plan into calls of the Streams DSL. */
export class StepBuilder {
  readonly streams = new StreamsBuilder()
  readonly #environment: RunEnvironment
  readonly #steps: readonly Step[]
  readonly #uncached: ReadonlySet<Step>
  readonly #target: Source | undefined

  /** A topology can have only one source node for each topic, even if the query reads it several times. */
  readonly #sources = new Map<string, RowStream>()
  readonly #syncTopics = new Map<string, KStream<Uint8Array, Uint8Array | null>>()
  /** The tables that are made from those topics, by the names of their steps. */
  readonly #syncTables = new Map<string, RowTable>()

  /** `target` is set if the rows of the last step are written to its topic. */
  constructor(lastStep: Step, environment: RunEnvironment, target?: Source) {
    this.#target = target
    this.#steps = listSteps(lastStep)
    this.#uncached = new Set(this.#steps.flatMap(listUncachedInputs))
    this.#environment = environment
  }

  /** Builds a step, and converts a table to the stream of its updates. */
  stream(step: Step): RowStream {
    const flow = this.build(step)
    return flow instanceof KStream ? flow : flow.toStream()
  }

  /** `isStored` is true if a later step keeps the resulting rows of a table, and so knows which deletes are needed. */
  build(step: Step, isStored = false): RowStream | RowTable {
    const environment = this.#environment
    const isCached = !this.#uncached.has(step)
    switch (step.kind) {
      case 'source':
        return this.#source(step)
      case 'read':
        return this.#read(step)
      case 'filter': {
        const [input, matches] = [this.build(step.input, isStored), compilePredicate(step.condition, environment)]
        if (input instanceof KStream) return input.filter((row) => row !== null && matches(row))
        // `filter` omits the delete if the old row fails the condition now, although it may have passed earlier.
        return isStored || hasUnreliableOldRows(step, environment.functions)
          ? (input.mapValues((row) => (matches(row) ? row : null)) as RowTable)
          : input.filter(matches)
      }
      case 'project': {
        const [input, project] = [this.build(step.input, isStored), compileProjection(step.expressions, environment)]
        return input instanceof KStream
          ? input.mapValues((row): Row | null => (row === null ? null : project(row)))
          : input.mapValues<Row>(project)
      }
      case 'stamp':
        return buildStamp(this.stream(step.input), compileExpression(step.time, environment))
      case 'flatten': {
        const flatten = compileFlatten(step, environment)
        return this.stream(step.input).flatMapValues<Row | null>((row) => (row === null ? [] : flatten(row)))
      }
      case 'rekey':
        return this.stream(step.input).selectKey(this.#compileKey(step))
      case 'repartition':
        return this.stream(step.input).repartition({
          name: step.name,
          key: createKeySerde(step.key),
          value: rowSerde as never,
        })
      case 'gather':
        return buildGather(step, this.stream(step.input))
      case 'toStream':
        return this.stream(step.input)
      case 'toTable': {
        const join = this.#steps.filter((one) => one.kind === 'join').find(({ right }) => right === step)
        const updates = this.stream(step.input)
        const rows = join?.historyUntilMs === undefined ? updates : recordHistory(join, updates)
        return rows.toTable({ name: `${step.name}-update`, ...storeOf(step, isCached) })
      }
      case 'materialize': {
        const input = this.build(step.input, true) as RowTable
        // A filter with a store passes on only the deletes of rows that it has.
        return endsWithFilter(step.input)
          ? input.filter(() => true, storeOf(step, isCached))
          : input.mapValues((row) => row, storeOf(step, isCached))
      }
      case 'aggregate':
        return buildAggregate(step, this.build(step.input), environment, {
          isCached,
          maxKeys: limitPreaggregation(step, this.#steps, environment),
        })
      case 'join':
        return buildJoin(step, this.build(step.left), this.build(step.right), environment, isCached)
      case 'regularJoin':
        return buildRegularJoin(step, this.build(step.left), this.build(step.right), environment)
      case 'upsert':
        return buildUpsert(step, this.stream(step.input))
      case 'retract':
        return buildRetract(step, this.stream(step.input), environment)
      case 'copy':
      case 'oneRow':
        return this.#fromSync(step)
      case 'window':
        return buildTableWindow(step, this.build(step.input) as RowTable, environment)
      case 'toChangelog':
        return buildChangelog(this.build(step.input) as RowTable)
      case 'union':
        if (step.isTable) return uniteTables(step.inputs.map((input) => this.build(input) as RowTable))
        return step.inputs.map((input) => this.stream(input)).reduce((merged, stream) => merged.merge(stream))
      case 'deduplicate':
        return buildDeduplicate(step, this.stream(step.input), environment)
      case 'rank':
        return buildRank(step, this.build(step.input), environment, isCached)
      case 'sort':
        return buildSort(step, this.stream(step.input), environment)
      case 'close':
        return buildClose(step, this.stream(step.input), environment)
      case 'over':
        return buildOver(step, this.stream(step.input), environment)
      case 'firstSeen':
        return buildFirstSeen(step, this.stream(step.input), environment)
    }
  }

  #source({ source }: StepOf<'source'>): RowStream {
    const known = this.#sources.get(source.topic)
    if (known !== undefined) return known
    const readTimestamp = createTimestampReader(source, this.#environment)
    const mayLackTime = createTimelessCheck(source, this.#steps)
    const timestamps: TimestampExtractor<RecordKey, Row> | undefined =
      readTimestamp &&
      (({ key, value, timestamp }, partitionTime) =>
        // A delete may have no event time. The time at which it was written would close the windows of older data.
        readTimestamp(key, value, mayLackTime(value) ? Math.max(0, Math.min(timestamp, partitionTime)) : timestamp))
    const reset = chooseReset(
      this.#steps.filter((step) => readsTopic(step, source.topic)),
      this.#environment,
    )
    const unused = this.#environment.reportsRows ? [] : findUnusedValues(this.#steps, source)
    const copiesAll = this.#steps.some((step) => readsTopic(step, source.topic) && step.copiesAll)
    const { registry, onGap } = this.#environment
    // A stream's record replaces nothing, so it may lack values.
    const needed = source.type === 'TABLE' ? findNeededValues(this.#steps, source) : []
    const { key, value } = createTopicSerdes(source, registry, unused, onGap, { copiesAll, needed })
    if (this.#target !== undefined && value instanceof JsonCodec)
      Object.assign(value, { transcode: compileTranscoder(this.#steps[0]!, this.#target, value, this.#environment) })
    const records = this.streams.stream<RecordKey, Row>(source.topic, {
      key,
      value,
      timestamps,
      reset,
      tombstones: 'keep',
    })
    const stream = hasRowBatches(source) ? splitBatches(records, readTimestamp) : records
    this.#sources.set(source.topic, stream)
    return stream
  }

  #fromSync(step: StepOf<'copy' | 'oneRow'>): RowTable {
    const { topic, synced } = (step.input as StepOf<'source'>).source
    const known = this.#syncTables.get(step.name)
    if (known !== undefined) return known
    const records =
      this.#syncTopics.get(topic) ??
      this.streams.stream(topic, { key: bytes(), value: bytes(), reset: 'earliest', tombstones: 'keep' })
    const table =
      step.kind === 'copy'
        ? buildSyncedTable(step, { topic, synced: synced! }, records, this.#environment)
        : buildOneRow(step, records, this.#environment)
    this.#syncTopics.set(topic, records)
    this.#syncTables.set(step.name, table)
    return table
  }

  #read({ input, source, fields, hasTopicTime }: StepOf<'read'>): RowStream {
    if (hasTopicTime) {
      const readRow = createRowReader(source, fields)
      return this.stream(input).processValues<Row | null>(() =>
        operator<RecordKey, Row | null, RecordKey, Row | null>((context) => (record) => {
          const original = record.withTimestamp(context.sourceTimestamp!) as DecodedRecord
          return context.forward(record.withValue(record.value && readRow(original, context)))
        }),
      )
    }
    const readColumns = compileColumnReader(source, fields)
    if (readColumns !== undefined) return this.stream(input).processValues(() => timedValueMapper(readColumns))
    const readRow = createRowReader(source, fields)
    return this.stream(input).processValues<Row | null>(() => {
      let context: FixedKeyProcessorContext<RecordKey, Row | null>
      return {
        init(given) {
          context = given
        },
        process: (record) =>
          context.forward(record.value === null ? record : record.withValue(readRow(record as DecodedRecord, context))),
      }
    })
  }

  #compileKey({
    keys,
    keysWithoutValue,
    isStrict,
    keepsNulls,
  }: StepOf<'rekey'>): (key: RecordKey, row: Row | null) => RecordKey {
    if (keys.length === 0) return () => null
    const project = compileProjection(keys, this.#environment)
    const fromOldKey = keysWithoutValue?.map((bound) => bound && compileExpression(bound, this.#environment))
    return (key, row) => {
      const columns =
        row === null ? fromOldKey?.map((evaluate) => evaluate?.(keyColumnsOf(key) ?? NULL_KEY) ?? null) : project(row)
      return columns === undefined || ((isStrict || (columns.length === 1 && !keepsNulls)) && columns.includes(null))
        ? null
        : columns
    }
  }
}

function buildStamp(input: RowStream, timeOf: (row: Row) => Value): RowStream {
  return input.processValues<Row | null>(() =>
    operator<RecordKey, Row | null, RecordKey, Row | null>((context) => (record) => {
      const timeMs = record.value && (timeOf(record.value) as number | null)
      return context.forward(timeMs === null ? record : record.withTimestamp(timeMs))
    }),
  )
}

/** Returns the steps whose stores must have no cache because of this one. */
function listUncachedInputs(step: Step): Step[] {
  // A row that waits in a cache would miss its window.
  if (step.kind === 'toChangelog') return listSteps(step)
  // A cache drops the delete of an unknown key, but a changelog may begin after its target has got that row.
  if (step.kind === 'toTable' && step.input.kind === 'gather' && skipRowSteps(step.input.input).kind === 'upsert')
    return [step]
  if (step.kind !== 'join' || step.foreignKey !== undefined) return []
  // The join computes the row to retract from the other table, and would read values there that it has not joined yet.
  if (isTableStep(step)) return [step.left, step.right].map(skipRowSteps)
  // A lookup sees the cache of the store that it reads, but not the updates that wait in the cache of an earlier store.
  return isTableStep(step.right) ? listSteps(skipRowSteps(step.right)).slice(1) : []
}

function endsWithFilter(step: Step): boolean {
  return step.kind === 'project' ? endsWithFilter(step.input) : step.kind === 'filter'
}

function storeOf({ name, key, width }: StepOf<'toTable' | 'materialize'>, isCached: boolean) {
  return { isCached, store: name, key: createKeySerde(key), value: paddedRowSerde(width) }
}

/** Chooses where a topic is first read. Undefined leaves it to `auto.offset.reset`. */
function chooseReset(steps: readonly StepOf<'source'>[], environment: RunEnvironment): OffsetReset | undefined {
  const { source, start } = steps[0]!
  // A table needs all of its rows.
  if (source.type === 'TABLE') return 'earliest'
  if (steps.every((step) => step.start === undefined)) return steps[0]!.flink?.startup
  // Each read filters by its own start, so reading from too early is only slower.
  const isShared = steps.every((step) => JSON.stringify(step.start) === JSON.stringify(start))
  if (!isShared || start === undefined) return 'earliest'
  if (!('timestamp' in start)) return start
  return source.timestamp === undefined ? { timestamp: toSearchTime(start.timestamp, source, environment) } : 'earliest'
}

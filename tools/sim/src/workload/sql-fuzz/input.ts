import type { RecordToSend } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { type Cell, type Column, drawValue, TYPES, type Type } from './values.ts'

export const DAY_MS = 86_400_000
/** The input is repeated this much later in event time, which closes its windows. Every window size divides it. */
export const ROUND_MS = 1_200_000
export const ROUND_COUNT = 3
/** The last round ends when the simulated clock starts. */
export const FIRST_MS = Date.UTC(2026, 0, 1) - ROUND_COUNT * ROUND_MS
/** A query must skip the records from this time on. */
export const TOO_FAR_MS = FIRST_MS + ROUND_COUNT * ROUND_MS + 7_200_000

export interface Source {
  readonly name: string
  /** A lookup is a table that is complete before the streams start, so that a join with it has one right result. */
  readonly kind: 'stream' | 'table' | 'lookup'
  /** The first column is the key. */
  readonly columns: readonly Column[]
  readonly keyFormat: 'KAFKA' | 'JSON'
  readonly valueFormat: 'JSON' | 'DELIMITED'
  readonly hasTimeColumn: boolean
  /** How its producer places keys. A `grown` topic gains a partition after its backlog, which moves keys. */
  readonly partitioner: 'java' | 'other' | 'grown'
}

export interface InputRecord {
  readonly source: string
  readonly key: Cell
  readonly value: readonly Cell[] | 'tombstone' | 'corrupt'
  readonly timeMs: number | null
  /** The position in the run at which it is written, from 0 to 1. Negative for the backlog. */
  readonly at: number
}

export function drawSource(
  random: SeededRandom,
  name: string,
  kind: Source['kind'],
  keyType: Type,
  foreignChance: number,
): Source {
  const hasTimeColumn = random.chance(0.6)
  // Kafka's timestamps decide between two partitions of a table, so they must be in the order of writing.
  const canGrow = kind === 'stream' || (kind === 'table' && hasTimeColumn)
  const types = [keyType, keyType, ...random.shuffled(TYPES).slice(0, 1 + random.integer(3))]
  return {
    name,
    kind,
    columns: types.map((type, index) => ({ name: `${name}_${index}`, type })),
    keyFormat: random.pick(['KAFKA', 'KAFKA', 'JSON']),
    valueFormat: random.pick(['JSON', 'JSON', 'DELIMITED']),
    hasTimeColumn,
    partitioner: !random.chance(foreignChance) ? 'java' : canGrow && random.chance(0.5) ? 'grown' : 'other',
  }
}

export function declareSource({ name, kind, columns, keyFormat, valueFormat, hasTimeColumn }: Source): string {
  const [type, key] = kind === 'stream' ? ['STREAM', ' KEY'] : ['TABLE', ' PRIMARY KEY']
  const list = columns.map((column, index) => `${column.name} ${column.type}${index === 0 ? key : ''}`).join(', ')
  const time = hasTimeColumn ? ", TIMESTAMP='TS'" : ''
  return `CREATE ${type} ${name} (${list}, TS BIGINT) WITH (KAFKA_TOPIC='${name}', KEY_FORMAT='${keyFormat}', VALUE_FORMAT='${valueFormat}'${time});`
}

/** Draws records in time order, apart from `disorderMs`. A disorder of a day also allows times in the near future. */
export function drawRecords(random: SeededRandom, sources: readonly Source[], disorderMs: number): InputRecord[] {
  const count = random.pick([12, 25, 40]) * Math.min(sources.length, 3)
  const [nullChance, wildChance] = [random.pick([0, 0.1, 0.3]), random.pick([0, 0.1])]
  const [stepMs, backlog] = [random.pick([250, 500, 2_000]), random.pick([0, 0, 0.5, 1])]
  const records: InputRecord[] = []
  let nowMs = FIRST_MS + 60_000
  for (let index = 0; index < count; index++) {
    const { name, kind, columns, hasTimeColumn } = random.pick(sources)
    const [key, ...cells] = columns.map(({ type }) => (random.chance(nullChance) ? null : drawValue(random, type)))
    const isDeleted = random.chance(kind === 'stream' ? 0.03 : 0.2)
    const value = isDeleted ? 'tombstone' : random.chance(wildChance / 3) ? 'corrupt' : cells
    // Round times often fall exactly on the bounds of windows.
    nowMs += stepMs * random.integer(3)
    let timeMs: number | null = nowMs - random.pick([0, disorderMs, random.integer(disorderMs + 1)])
    if (disorderMs === DAY_MS && random.chance(wildChance)) timeMs = FIRST_MS + ROUND_COUNT * ROUND_MS + 600_000
    if (kind === 'lookup') timeMs = FIRST_MS - 2 * DAY_MS
    else if (hasTimeColumn && value === cells && random.chance(wildChance))
      timeMs = random.pick([null, -DAY_MS, TOO_FAR_MS, nowMs * 1000])
    records.push({ source: name, key: key!, value, timeMs, at: kind === 'lookup' ? -2 : index / count - backlog })
    if (random.chance(0.1)) records.push(records.at(-1)!)
  }
  return records.sort((a, b) => a.at - b.at)
}

/** Serializes a record without the code under test. */
export function toKafkaRecord({ key, value, timeMs }: InputRecord, source: Source): RecordToSend {
  const [keyColumn, ...columns] = [...source.columns, { name: 'TS', type: 'BIGINT' } as const]
  const keyBytes = key === null ? null : serializeKey(key, keyColumn.type, source.keyFormat)
  // Producers leave the timestamp to the wall clock if the time is in a column, even for a record without columns.
  const time = source.hasTimeColumn && source.kind !== 'lookup' ? {} : { timestampMs: timeMs! }
  if (typeof value === 'string') return { key: keyBytes, value: value === 'corrupt' ? '{"' : null, ...time }
  const cells = [...value, timeMs === null ? null : String(timeMs)]
  const text =
    source.valueFormat === 'JSON'
      ? `{${columns.map(({ name, type }, index) => `"${name}":${toJson(cells[index]!, type)}`)}}`
      : cells.map((cell) => (cell?.includes('"') ? `"${cell.replaceAll('"', '""')}"` : cell)).join(',')
  return { key: keyBytes, value: text, ...time }
}

function toJson(cell: Cell, type: Type): string {
  return type === 'STRING' ? JSON.stringify(cell) : String(cell)
}

function serializeKey(key: string, type: Type, format: Source['keyFormat']): string | Uint8Array {
  if (format === 'JSON') return toJson(key, type)
  if (type === 'STRING') return key
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(key))
  return bytes.subarray(type === 'INT' ? 4 : 0)
}

import type { SourcePosition } from '@ottla/connect'
import { stringifyExactJson } from '@ottla/java-compat/json'
import type { RowValue } from '../../sql/row-struct.ts'
import type { Row } from '../events/struct-reader.ts'
import type { LogProbe } from '../signals/snapshot-database.ts'
import type { TableRead } from './copy-source.ts'
import type { KeyPosition } from './copy-states.ts'

export interface Chunk<Cell> {
  readonly rows: readonly Row<Cell>[]
  readonly isLast: boolean
  /** Where the read continues after this chunk. */
  readonly position: KeyPosition | undefined
  readonly sizeBytes: number
  readonly isPassed: (offset: SourcePosition) => boolean
}

/** The first chunk is small, because the size of the rows is not known yet. */
const FIRST_ROWS = 16
const GROWTH = 8
const CHUNK_BYTES = 4 * 2 ** 20
const WAITING_BYTES_MAX = 2 * CHUNK_BYTES
const WAITING_CHUNKS_MAX = 8
const CHANGED_KEYS_MAX = 100_000

/**
 * The chunks of one table that wait for the log. As in an incremental snapshot, a chunk is due when the task has read the
 * log as far as it reached after the chunk's query, and it then loses the rows that have changed, because their events are
 * at least as new. One window spans many chunks, because opening it takes a lock on MySQL.
 */
export class ChunkWindow<Cell> {
  readonly read: TableRead<Cell, unknown>
  readonly #limitMax: number
  readonly #chunks: Chunk<Cell>[] = []
  readonly #changed = new Set<string>()
  #position: KeyPosition | undefined
  #limit: number

  constructor(read: TableRead<Cell, unknown>, position: KeyPosition | undefined, limitMax: number) {
    this.read = read
    this.#position = position
    this.#limitMax = limitMax
    this.#limit = Math.min(FIRST_ROWS, limitMax)
  }

  /** Whether the window has to make way for a new one, so that its memory stays bounded. */
  get isFull(): boolean {
    return this.#changed.size >= CHANGED_KEYS_MAX
  }

  noteChange(key: RowValue): void {
    this.#changed.add(this.#identify(key))
  }

  hasChanged(row: Row<Cell>): boolean {
    return this.#changed.size > 0 && this.#changed.has(this.#identify(this.read.table.key.read(row)!))
  }

  /** Reads another chunk and returns it, unless enough are waiting. */
  async fill(log: Pick<LogProbe, 'findEnd'>): Promise<Chunk<Cell> | undefined> {
    const chunks = this.#chunks
    const waitingBytes = chunks.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    if (chunks.at(-1)?.isLast || chunks.length >= WAITING_CHUNKS_MAX || waitingBytes >= WAITING_BYTES_MAX)
      return undefined
    const { scan } = this.read
    const rows = await (scan?.next(this.#limit) ?? this.#readRange())
    const position = this.#position
    const isLast =
      rows.length < this.#limit || (position?.last.every((part, at) => part === position.highest[at]) ?? false)
    const sizeBytes = measure(rows)
    chunks.push({ rows, isLast, position, sizeBytes, isPassed: scan ? () => true : await log.findEnd() })
    const fitting = Math.ceil((CHUNK_BYTES * (rows.length + 1)) / (sizeBytes + 1))
    this.#limit = Math.min(this.#limitMax, this.#limit * GROWTH, fitting)
    return chunks.at(-1)
  }

  take(offset: SourcePosition): Chunk<Cell> | undefined {
    return this.#chunks[0]?.isPassed(offset) ? this.#chunks.shift() : undefined
  }

  async #readRange(): Promise<readonly Row<Cell>[]> {
    const ranges = this.read.ranges!
    const highest = this.#position?.highest ?? (await ranges.findHighest())
    if (highest === undefined) return []
    const rows = await ranges.read(this.#position?.last, highest, this.#limit)
    if (rows.length > 0) this.#position = { last: ranges.keyOf(rows.at(-1)!), highest }
    return rows
  }

  #identify(key: RowValue): string {
    const values = this.read.table.key.schema!.fields!.map(({ name }) => key[name] ?? null)
    return stringifyExactJson(values.map((value) => (typeof value === 'object' ? value : String(value))))
  }
}

function measure<Cell>(rows: readonly Row<Cell>[]): number {
  let sizeBytes = 0
  for (const row of rows) for (const cell of row) sizeBytes += 16 + ((cell as { length?: number } | null)?.length ?? 0)
  return sizeBytes
}

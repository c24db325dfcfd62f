import { hash } from 'node:crypto'
import { assert, bufferOf, nextTurn, noteSituation } from '@ottla/platform'
import { identify, type Row } from '../format/cells.ts'
import { listColumns, selectColumns } from '../format/columns.ts'
import type { StructType } from '../format/metadata.ts'
import { readParquet } from '../parquet/file-reader.ts'
import type { LiveFile } from './live-files.ts'
import { readIfPresent } from './retrying-files.ts'
import type { Table } from './table.ts'

/** Among a billion keys, two have the same 96 bits of SHA-256 with a probability below 10^-11. */
const DIGEST_BYTES = 12

export function digestKey(key: Row): string {
  return hash('sha256', identify(key), 'binary').slice(0, DIGEST_BYTES)
}

/** The memory that all key indexes of a task may still use. */
export interface IndexBudget {
  freeBytes: number
}

/**
 * Finds the rows that have given keys. It keeps the digests of each data file's keys in row order: in memory while the
 * budget lasts, and otherwise in a file beside the data file. Both are caches of the key columns.
 */
export class KeyIndex {
  readonly #table: Table
  readonly #budget: IndexBudget
  readonly #cached = new Map<string, Buffer>()

  constructor(table: Table, budget: IndexBudget) {
    this.#table = table
    this.#budget = budget
  }

  /** Yields each file that has one of the digests, with their rows' digests by position. A row may be deleted already. */
  async *find(
    files: readonly LiveFile[],
    schema: StructType,
    ids: readonly number[],
    wanted: ReadonlyMap<string, unknown>,
  ): AsyncGenerator<[LiveFile, Map<number, string>]> {
    const nameOf = ({ path }: LiveFile) => `${path}.${ids.join('-')}.keys`
    this.#retain(new Set(files.map(({ path }) => path)))
    // The filter spares most rows the creation of a string.
    const filter = new Uint8Array(2 ** Math.min(22, 37 - Math.clz32(wanted.size)))
    for (const digest of wanted.keys())
      filter[
        (digest.charCodeAt(0) | (digest.charCodeAt(1) << 8) | (digest.charCodeAt(2) << 16)) & (filter.length - 1)
      ] = 1
    for (const file of files) {
      const digests = this.#cached.get(nameOf(file)) ?? (await this.#load(nameOf(file), file, schema, ids))
      const positions = match(digests, filter, wanted)
      if (positions.size > 0) yield [file, positions]
    }
  }

  #retain(paths: ReadonlySet<string>): void {
    for (const [name, digests] of this.#cached) {
      if (paths.has(name.replace(/\.[\d-]+\.keys$/, ''))) continue
      this.#cached.delete(name)
      this.#budget.freeBytes += digests.length
    }
  }

  async #load(name: string, file: LiveFile, schema: StructType, ids: readonly number[]): Promise<Buffer> {
    const { files, names } = this.#table
    const sizeBytes = file.rowCount * DIGEST_BYTES
    const fits = sizeBytes <= this.#budget.freeBytes
    const spills = !fits && names.createdMsOf(file.path) !== undefined
    const stored = spills ? await readIfPresent(files, name) : undefined
    noteSituation('table-reads-spilled-keys', stored !== undefined)
    if (stored?.length === sizeBytes) return bufferOf(stored)
    const digests = await this.#compute(file, selectColumns(schema, ids), ids)
    if (spills) await files.put(name, digests)
    if (fits) {
      this.#cached.set(name, digests)
      this.#budget.freeBytes -= sizeBytes
    }
    return digests
  }

  async #compute(file: LiveFile, keySchema: StructType, ids: readonly number[]): Promise<Buffer> {
    const columns = ids.map((id) => listColumns(keySchema).find((column) => column.id === id)!)
    const digests = Buffer.alloc(file.rowCount * DIGEST_BYTES)
    let at = 0
    for await (const rows of readParquet(this.#table.files, file, keySchema)) {
      at += digests.write(rows.map((row) => digestKey(columns.map(({ read }) => read(row)))).join(''), at, 'latin1')
      await nextTurn(this.#table.platform.clock)
    }
    assert(at === digests.length, 'the key index lacks rows of a data file')
    return digests
  }
}

function match(digests: Buffer, filter: Uint8Array, wanted: ReadonlyMap<string, unknown>): Map<number, string> {
  const view = new DataView(digests.buffer, digests.byteOffset, digests.length)
  const mask = filter.length - 1
  const positions = new Map<number, string>()
  for (let at = 0; at < digests.length; at += DIGEST_BYTES) {
    if (filter[view.getInt32(at, true) & mask] === 0) continue
    const digest = digests.toString('latin1', at, at + DIGEST_BYTES)
    if (wanted.has(digest)) positions.set(at / DIGEST_BYTES, digest)
  }
  return positions
}

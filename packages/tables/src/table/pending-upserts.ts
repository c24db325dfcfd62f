import { DataError } from '@ottla/connect'
import { nextTurn } from '@ottla/platform'
import type { Row } from '../format/cells.ts'
import type { Column } from '../format/columns.ts'
import type { TableMetadata } from '../format/metadata.ts'
import { digestKey, type KeyIndex } from './key-index.ts'
import { PendingRows } from './pending-rows.ts'
import { SnapshotFiles, writeDeletes } from './position-deletes.ts'
import type { FileChanges, NewFile } from './snapshot-writer.ts'
import type { Table } from './table.ts'
import { Uploads } from './uploads.ts'

const DELETED = -1
/** An estimate of the heap that a key takes, including the garbage of its growing map. */
const KEY_BYTES = 500
const COMPLETED_BYTES_MAX = 16 * 1024 * 1024

/** The keys that have changed since the last commit. Only the last row of each is written. */
export class PendingUpserts {
  readonly keyColumns: readonly Column[]
  /** The number of rows that lacked a value for which no earlier row exists. */
  incompleteCount = 0
  readonly #table: Table
  readonly #index: KeyIndex
  readonly #rows: PendingRows
  readonly #latest = new Map<string, number>()
  /** The top-level fields that a key's row still has to take from its row in the table. */
  readonly #unchanged = new Map<string, readonly number[]>()
  #isTruncated = false

  constructor(table: Table, index: KeyIndex, rows: PendingRows, keyColumns: readonly Column[]) {
    this.#table = table
    this.#index = index
    this.#rows = rows
    this.keyColumns = keyColumns
  }

  get sizeBytes(): number {
    return (this.#latest.size + this.#unchanged.size + Number(this.#isTruncated)) * KEY_BYTES
  }

  /** Replaces the row of a key. The fields at the indexes `unchanged` keep their values. */
  put(row: Row, unchanged: readonly number[]): void {
    const digest = this.#digest(this.#keyOf(row))
    const previous = this.#latest.get(digest)
    let missing = unchanged
    if (unchanged.length > 0 && (previous !== undefined || this.#isTruncated)) {
      if (previous === undefined || previous === DELETED) this.incompleteCount += 1
      else copyFields(this.#rows.get(previous), row, unchanged)
      missing = unchanged.filter((index) => this.#unchanged.get(digest)?.includes(index))
    }
    this.#replace(digest, this.#rows.add(row))
    if (missing.length > 0) this.#unchanged.set(digest, missing)
  }

  delete(key: Row): void {
    this.#replace(this.#digest(key), DELETED)
  }

  truncate(): void {
    this.clear()
    this.#rows.clear()
    this.#isTruncated = true
  }

  clear(): void {
    this.#latest.clear()
    this.#unchanged.clear()
    this.#isTruncated = false
    this.incompleteCount = 0
  }

  /** Completes the rows with unchanged fields from the table, and moves them from the buffer to files. */
  async flushIncomplete(): Promise<NewFile[]> {
    if (this.#unchanged.size === 0) return []
    const table = this.#table
    const { schema, spec } = this.#rows
    const snapshot = new SnapshotFiles(table, await table.listFiles(await table.refresh()))
    const completed = new PendingRows(schema, spec)
    const added: NewFile[] = []
    for await (const [file, positions] of this.#find(snapshot, this.#unchanged)) {
      const deleted = await snapshot.readMarks(file)
      const skipped = new Uint8Array(file.rowCount).fill(1)
      for (const position of positions) skipped[position] = deleted[position]!
      if (!skipped.includes(0)) continue
      for await (const rows of snapshot.readRows(file, schema, skipped)) {
        for (const old of rows) this.#complete(old, completed)
        if (completed.sizeBytes > COMPLETED_BYTES_MAX) added.push(...(await completed.flush(table)))
        await nextTurn(table.platform.clock)
      }
    }
    this.incompleteCount += this.#unchanged.size
    return [...added, ...(await completed.flush(table))]
  }

  /** Writes the deletes for the rows that the changed keys have in this version of the table. */
  async deleteOldRows(metadata: TableMetadata): Promise<FileChanges> {
    const changes: FileChanges = { added: [], removed: [] }
    if (this.sizeBytes === 0) return changes
    const files = await this.#table.listFiles(metadata)
    if (this.#isTruncated) return { added: [], removed: files }
    const snapshot = new SnapshotFiles(this.#table, files)
    const uploads = new Uploads(this.#table.files)
    for await (const [file, positions] of this.#find(snapshot, this.#latest)) {
      const marks = await snapshot.readMarks(file)
      if (positions.every((position) => marks[position] === 1)) continue
      for (const position of positions) marks[position] = 1
      changes.removed.push(...snapshot.deletesOf(file))
      if (marks.includes(0)) changes.added.push(await writeDeletes(this.#table, uploads, file, marks))
      else changes.removed.push(file)
    }
    await uploads.finish()
    return changes
  }

  #complete(old: Row, completed: PendingRows): void {
    const digest = digestKey(this.#keyOf(old))
    const unchanged = this.#unchanged.get(digest)
    if (unchanged === undefined) return
    const row = this.#rows.get(this.#latest.get(digest)!)
    copyFields(old, row, unchanged)
    completed.add(row)
    this.#replace(digest, DELETED)
  }

  #find({ dataFiles }: SnapshotFiles, wanted: ReadonlyMap<string, unknown>) {
    return this.#index.find(
      dataFiles,
      this.#rows.schema,
      this.keyColumns.map(({ id }) => id),
      wanted,
    )
  }

  #replace(digest: string, position: number): void {
    const previous = this.#latest.get(digest) ?? DELETED
    if (previous !== DELETED) this.#rows.drop(previous)
    this.#latest.set(digest, position)
    this.#unchanged.delete(digest)
  }

  #keyOf(row: Row): Row {
    return this.keyColumns.map(({ read }) => read(row))
  }

  #digest(key: Row): string {
    if (key.includes(null))
      throw new DataError(`an upsert needs a key, but ${this.keyColumns[key.indexOf(null)]!.name} is null`)
    return digestKey(key)
  }
}

function copyFields(from: Row, to: Row, indexes: readonly number[]): void {
  for (const index of indexes) to[index] = from[index]!
}

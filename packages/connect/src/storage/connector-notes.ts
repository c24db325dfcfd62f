import { type Clock, endsWithin } from '@ottla/platform'
import type { PlaceOffset } from '../define/connector.ts'
import type { SourcePosition } from '../record.ts'
import { type OffsetStore, WORKER_NOTES } from './offset-store.ts'
import type { OffsetTable } from './offset-table.ts'

/** A source's open transaction holds back the offset topic, which must not hold back other connectors. */
const CATCH_UP_MS = 5_000

export type NoteKind = 'gap' | 'acknowledged' | 'position' | 'waiting' | 'login' | 'dead-letters' | 'bad-records'
/** Notes by their IDs. Null deletes one. */
export type NoteChanges = Readonly<Record<string, object | null>>

/** What the workers remember about each connector. It is kept in the offset store, and is read from memory. */
export class ConnectorNotes {
  readonly #store: OffsetStore & { readonly table?: OffsetTable }
  readonly #clock: Clock
  readonly #notes = new Map<string, Map<string, object>>()
  /** The latest write of each note, until it has succeeded. */
  readonly #writes = new Map<string, Map<string, Promise<void>>>()

  constructor(store: OffsetStore, clock: Clock) {
    this.#store = store
    this.#clock = clock
    this.#store.table?.watch(WORKER_NOTES, this.#onStored)
  }

  /** Waits for the other workers' writes, for a few seconds at most. */
  async catchUp(): Promise<void> {
    const store = this.#store
    // An application's own store has no table to watch.
    const read = store.table
      ? store.get(WORKER_NOTES, {})
      : store.all(WORKER_NOTES).then((all) => all.map(this.#onStored))
    await endsWithin(this.#clock, CATCH_UP_MS, read)
  }

  all<Note>(kind: NoteKind, connector: string): ReadonlyMap<string, Note> {
    return (this.#notes.get(`${kind} ${connector}`) ?? new Map()) as ReadonlyMap<string, Note>
  }

  /** This worker sees the changes at once, before they are stored. */
  put(kind: NoteKind, of: string, changes: NoteChanges): Promise<void> {
    const notes = Object.entries(changes)
    for (const [id, note] of notes) this.#apply(`${kind} ${of}`, id, note)
    const write = this.#store.put(
      WORKER_NOTES,
      notes.map(([id, note]) => ({ partition: { kind, of, id }, offset: note as SourcePosition | null })),
    )
    const writes = this.#writes.get(`${kind} ${of}`) ?? new Map<string, Promise<void>>()
    this.#writes.set(`${kind} ${of}`, writes)
    for (const [id] of notes) writes.set(id, write)
    return write.then(() => {
      for (const [id] of notes) if (writes.get(id) === write) writes.delete(id)
    })
  }

  /** Waits for this worker's writes, and repeats those that have failed. */
  async ensureStored(kind: NoteKind, of: string): Promise<void> {
    const writes = this.#writes.get(`${kind} ${of}`) ?? new Map<string, Promise<void>>()
    const repeat = (id: string, failed: Promise<void>) =>
      writes.get(id) === failed
        ? this.put(kind, of, { [id]: this.all<object>(kind, of).get(id) ?? null })
        : writes.get(id)
    await Promise.all(Array.from(writes, ([id, write]) => write.catch(() => repeat(id, write))))
  }

  readonly #onStored = ({ partition, offset }: PlaceOffset): void => {
    if (partition?.kind !== undefined) this.#apply(`${partition.kind} ${partition.of}`, String(partition.id), offset)
  }

  #apply(owner: string, id: string, note: object | null): void {
    const notes = this.#notes.get(owner) ?? new Map<string, object>()
    if (note === null) notes.delete(id)
    else notes.set(id, note)
    this.#notes.set(owner, notes)
  }
}

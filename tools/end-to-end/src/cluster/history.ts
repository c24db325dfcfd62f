export type WriterKind = 'plain' | 'idempotent' | 'transactional'

/** The outcome of a write. After an error it is `unknown`: the record may or may not be in the log. */
export type Fate = 'acknowledged' | 'aborted' | 'unknown'

export interface Write {
  readonly writer: WriterKind
  /** Rises with each record of a writer, in the order of its calls. */
  readonly number: number
  readonly partition: number
  /** Records with the same number here were written in one transaction. */
  readonly transaction?: number
  fate: Fate
  /** Where the acknowledgement placed the record. */
  offset?: number
  acknowledgedMs?: number
}

/** A record with its partition and offset. `id` is its writer and number. */
export interface Placed {
  readonly partition: number
  readonly offset: number
  readonly id: string
}

/** A record of the log at the end of the run. */
export interface Stored extends Placed {
  readonly leaderEpoch: number
  /** Whether a reader of committed records gets it. */
  readonly isVisible: boolean
}

export interface Reading {
  readonly reader: string
  readonly isolation: 'read_committed' | 'read_uncommitted'
  readonly records: Placed[]
}

/** A partition's end offset, as reported by a broker that believed that it was the leader. */
export interface EndAnswer {
  readonly partition: number
  readonly nodeId: number
  readonly leaderEpoch: number
  readonly end: number
  readonly askedMs: number
}

/** All client operations and results of a run. Times come from `performance.now()`. */
export class History {
  readonly writes: Write[] = []
  readonly readings: Reading[] = []
  readonly ends: EndAnswer[] = []
  /** How often each error reached a client's caller. */
  readonly errors = new Map<string, number>()
  /** Errors that no fault of the run excuses. */
  readonly failures: string[] = []

  noteError(text: string): void {
    this.errors.set(text, (this.errors.get(text) ?? 0) + 1)
  }
}

export function idOf({ writer, number }: Pick<Write, 'writer' | 'number'>): string {
  return `${writer} ${number}`
}

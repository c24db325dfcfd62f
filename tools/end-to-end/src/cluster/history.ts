export type WriterKind = 'plain' | 'idempotent' | 'transactional'

/** The outcome of a write. After an error it is `unknown`: the record may or may not be in the log. */
export type Fate = 'acknowledged' | 'aborted' | 'unknown'

export interface Write {
  readonly writer: WriterKind
  /** The record's sequence number within its writer, in send order. */
  readonly number: number
  readonly partition: number
  /** The number of the transaction that the record belongs to. */
  readonly transaction?: number
  fate: Fate
  /** The offset that the broker returned in the acknowledgement. */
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
  /** Whether a `read_committed` consumer receives the record. */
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
  /** The number of times that each expected error was returned to the application. */
  readonly errors = new Map<string, number>()
  /** Errors that the injected faults cannot explain. */
  readonly failures: string[] = []

  noteError(text: string): void {
    this.errors.set(text, (this.errors.get(text) ?? 0) + 1)
  }
}

export function idOf({ writer, number }: Pick<Write, 'writer' | 'number'>): string {
  return `${writer} ${number}`
}

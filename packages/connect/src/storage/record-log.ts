/** A record of an internal topic. A null value deletes its key. */
export interface TextRecord {
  readonly key: string
  readonly value: string | null
  /** The partition to write to. By default, the key's hash decides. */
  readonly partition?: number
  /** Whether the restore of a cluster has written it. */
  readonly isRestored?: true
}

/** Receives each record of a log in order. It throws for a record that it cannot parse, which is then skipped. */
export type ApplyRecord = (record: TextRecord, offset: number) => void

/**
 * An internal topic, or its in-memory substitute for a standalone worker. A worker updates its state only when it reads
 * a record from this log, even if it wrote that record itself.
 */
export interface RecordLog {
  /** Starts applying records from the beginning of the log. */
  start(): Promise<void>
  /** Resolves when every record written before the call has been applied. */
  readToEnd(): Promise<void>
  /** Chooses partitions as `write` does, for records that another producer will write. */
  route?(records: readonly TextRecord[]): TextRecord[]
  write(records: readonly TextRecord[]): Promise<void>
  stop(): Promise<void>
}

export type OpenLog = (apply: ApplyRecord) => RecordLog

/** Creates a log that applies each record immediately and stores nothing. */
export function memoryLog(apply: ApplyRecord): RecordLog {
  let nextOffset = 0
  const done = () => Promise.resolve()
  return {
    start: done,
    readToEnd: done,
    stop: done,
    write: async (records) => {
      for (const record of records) apply(record, nextOffset++)
    },
  }
}

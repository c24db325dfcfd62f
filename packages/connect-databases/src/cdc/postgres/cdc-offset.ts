import { ConnectError, type SourcePosition } from '@ottla/connect'

/** A stored source offset. It uses Debezium's field names, so offsets that Debezium stored can be read. */
export interface CdcOffset {
  readonly isInSnapshot: boolean
  /**
   * All transactions that committed before this LSN have been delivered. 0 means: start at the replication slot's
   * position.
   */
  readonly commitLsn: bigint
  /**
   * Progress within the transaction that commits at `commitLsn`. All changes before `lsn` have been delivered, and so
   * have the first `count` records at `lsn`.
   */
  readonly partial: { readonly lsn: bigint; readonly count: number } | undefined
}

export function parseCdcOffset(stored: SourcePosition): CdcOffset {
  const [lsn, commitLsn, count] = ['lsn', 'lsn_commit', 'lsn_records'].map((name) => {
    const value = stored[name] ?? 0
    if ((typeof value === 'bigint' || Number.isSafeInteger(value)) && (value as number) >= 0)
      return BigInt(value as number)
    throw new ConnectError(`${name} of an offset has to be a non-negative integer`)
  })
  return {
    isInSnapshot:
      Boolean(stored.snapshot) && stored.last_snapshot_record !== true && stored.snapshot_completed !== true,
    commitLsn: commitLsn!,
    partial: count === 0n ? undefined : { lsn: lsn!, count: Number(count) },
  }
}

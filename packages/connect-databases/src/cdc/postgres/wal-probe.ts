import type { SourcePosition } from '@ottla/connect'
import type { LogProbe } from '../signals/snapshot-database.ts'
import { parseCdcOffset } from './cdc-offset.ts'
import { ReplicationSlot } from './replication-slot.ts'
import type { Session } from './session.ts'

/** Each commit that is not visible yet occupies a connection, and servers have fewer connections than this. */
const RECENT_COMMITS = 16_384
const PAGE_BYTES = 8192n

export class WalProbe implements LogProbe {
  readonly #session: Session
  readonly #ids: number[] = []
  #count = 0

  constructor(session: Session) {
    this.#session = session
  }

  noteCommit(transactionId: number): void {
    this.#ids[this.#count++ % RECENT_COMMITS] = transactionId
  }

  async isVisible(): Promise<boolean> {
    const [row] = await this.#session.client.rows('SELECT txid_current_snapshot()')
    // The log has only the lower 32 bits of an ID, which wrap around.
    const [, next, ...running] = row![0]!.match(/\d+/g)!.map((id) => Number(BigInt.asUintN(32, BigInt(id))))
    if (this.#ids.some((id) => ((id - next!) | 0) >= 0 || running.includes(id))) return false
    this.#ids.length = this.#count = 0
    return true
  }

  /**
   * Between commits, the server writes only whole pages. Its last record is then cut off, and the stream cannot reach the
   * end until something commits. With `skipsCutRecord`, such an end counts as reached a few pages earlier.
   */
  async findEnd({ skipsCutRecord = false } = {}): Promise<(offset: SourcePosition) => boolean> {
    const written = await new ReplicationSlot(this.#session).findLogEnd()
    const end = skipsCutRecord && written % PAGE_BYTES === 0n ? written - 4n * PAGE_BYTES : written
    return (offset) => parseCdcOffset(offset).commitLsn >= end
  }
}

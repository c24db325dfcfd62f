import type { SourcePosition } from '@ottla/connect'
import type { LogProbe } from '../signals/snapshot-database.ts'
import { parseCdcOffset } from './cdc-offset.ts'
import { ReplicationSlot } from './replication-slot.ts'
import type { Session } from './session.ts'

/** Each commit that is not visible yet occupies a connection, and servers have fewer connections than this. */
const RECENT_COMMITS = 16_384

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

  async findEnd(): Promise<(offset: SourcePosition) => boolean> {
    const end = await new ReplicationSlot(this.#session).findLogEnd()
    return (offset) => parseCdcOffset(offset).commitLsn >= end
  }
}

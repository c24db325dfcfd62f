import type { Clock, Logger } from '@ottla/platform'
import { StorageError } from '@ottla/storage'
import type { Partition } from '../replica/partition.ts'
import { nameOf } from './handover.ts'

/** The backoff after records could not be set aside, usually for lack of space. */
const RETRY_MS = 30_000

export interface EarlyAcksOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly partitions: () => Iterable<Partition>
  /** The current value of `unclean.handover.enable`. */
  readonly maySetAside: () => boolean
}

type Copy =
  { readonly name: 'idle' | 'running' } | { readonly name: 'failed'; readonly timeMs: number; readonly reason: string }

/** The records that were written with acks=0 or acks=1, and that a handover would lose because no follower has them. */
export class EarlyAcks {
  readonly #options: EarlyAcksOptions
  #copy: Copy = { name: 'idle' }

  constructor(options: EarlyAcksOptions) {
    this.#options = options
  }

  /**
   * Returns the reason that such records prevent a handover. If followers cannot fetch them (`isStranded`) and the
   * operator allows it, this also starts to set them aside, which ends the obstacle.
   */
  findObstacle(isStranded: boolean): string | undefined {
    const { clock, partitions, maySetAside } = this.#options
    const affected = [...partitions()].filter(({ log, hasUnreplicatedAcks }) => hasUnreplicatedAcks && !log.failure)
    if (affected[0] === undefined) return undefined
    const obstacle = `${nameOf(affected[0])} has records that were written with acks=0 or acks=1, and are not replicated`
    if (!isStranded) return obstacle
    if (!maySetAside()) return `${obstacle}. With unclean.handover.enable=true, it sets them aside and hands over`
    const copy = this.#copy
    if (copy.name === 'failed' && clock.monotonicMs() - copy.timeMs < RETRY_MS)
      return `${obstacle}. They cannot be set aside: ${copy.reason}`
    if (copy.name !== 'running') void this.#setAside(affected)
    return `${obstacle}. They are being set aside`
  }

  async #setAside(partitions: readonly Partition[]): Promise<void> {
    const { clock, logger } = this.#options
    this.#copy = { name: 'running' }
    try {
      for (const partition of partitions) await partition.setAsideUnreplicatedAcks()
      this.#copy = { name: 'idle' }
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      logger.error({ error }, 'unreplicated records cannot be set aside, so the broker keeps its partitions')
      this.#copy = { name: 'failed', timeMs: clock.monotonicMs(), reason: error.message }
    }
  }
}

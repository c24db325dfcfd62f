import { createHash } from 'node:crypto'
import { type Client, type Position, succeeded, type TopicMetadata } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { isSelective, type SelectionOptions } from '../consume/record-selection.ts'

/**
 * The copy progress of one partition, saved before each write. Source records before `from` have been copied, and those
 * at or after `until` have not. Records in between may have been; if so, they are in the target at or after
 * `targetOffset`.
 */
export interface Checkpoint extends Pick<Position, 'restoreEpoch' | 'caughtUpMs'> {
  readonly from: number
  readonly until: number
  readonly targetOffset: number
}

/**
 * Stores checkpoints as committed group offsets in the target cluster, so that any machine can resume a copy and the
 * checkpoints are deleted with the topic.
 */
export class Checkpoints {
  readonly groupId: string
  readonly #target: Client
  readonly #topic: string
  /** Identifies the options that choose records. It is empty if the copy takes all records. */
  readonly #selection: string

  constructor(
    source: { client: Client; topic: TopicMetadata },
    target: Client,
    topic: string,
    selection?: SelectionOptions,
  ) {
    const { name, id } = source.topic
    const origin = createHash('sha256').update(`${source.client.metadata.clusterId} ${name} ${id}`).digest('hex')
    this.groupId = `ottla-copy.${topic}.${origin.slice(0, 12)}`
    this.#target = target
    this.#topic = topic
    this.#selection = selection && isSelective(selection) ? ` selection ${hashSelection(selection)}` : ''
  }

  /**
   * Returns the saved checkpoints by partition. It ignores those of a copy with another filter, because that copy has
   * skipped records which this one may need.
   */
  async load(): Promise<Map<number, Checkpoint>> {
    const committed = await this.#target.admin.groups.committed(this.groupId).catch((error: unknown) => {
      if (error instanceof KafkaError && error.errorName === 'GROUP_ID_NOT_FOUND') return []
      throw error
    })
    const id = await this.#targetId()
    const found = new Map<number, Checkpoint>()
    for (const { topic, partition, offset, metadata } of committed) {
      const match = /^source (\d+):(\d+) target (\S+)( selection \S+)?(?: epoch (-?\d+))?(?: caught-up (\d+))?$/.exec(
        metadata,
      )
      if (topic !== this.#topic || match?.[3] !== id) continue
      if (match[4] !== undefined && match[4] !== this.#selection) continue
      const [restoreEpoch, caughtUpMs] = match.slice(5).map((text) => (text === undefined ? undefined : Number(text)))
      const range = { from: Number(match[1]), until: Number(match[2]) }
      found.set(partition, { ...range, targetOffset: offset, restoreEpoch, caughtUpMs })
    }
    return found
  }

  async save(checkpoints: Iterable<readonly [partition: number, checkpoint: Checkpoint]>): Promise<void> {
    const id = await this.#targetId()
    const offsets = [...checkpoints].map(([partition, { from, until, targetOffset, restoreEpoch, caughtUpMs }]) => ({
      topic: this.#topic,
      partition,
      offset: targetOffset,
      metadata:
        `source ${from}:${until} target ${id}${this.#selection}` +
        (restoreEpoch === undefined ? '' : ` epoch ${restoreEpoch}`) +
        (caughtUpMs === undefined ? '' : ` caught-up ${Math.floor(caughtUpMs)}`),
    }))
    if (offsets.length > 0) succeeded(await this.#target.admin.groups.setOffsets(this.groupId, offsets))
  }

  /**
   * Returns the target's topic id. Checkpoints include it because they can briefly outlive a deleted topic, and must
   * not apply to a new topic of the same name.
   */
  async #targetId(): Promise<string> {
    return String((await this.#target.retrying(() => this.#target.topic(this.#topic))).id)
  }
}

function hashSelection({ key, grep, filter }: SelectionOptions): string {
  const chosen = JSON.stringify([key?.toString('hex'), grep?.toString('hex'), filter])
  return createHash('sha256').update(chosen).digest('hex').slice(0, 12)
}

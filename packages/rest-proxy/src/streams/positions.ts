import { createHash } from 'node:crypto'
import type { LogIdentity, Position } from '@ottla/client'
import { HttpError } from '@ottla/http-server'

const EVENT_ID = /^((?:\d{0,15}\.)*\d{0,15})(?:~([\w-]{0,8})\.([\w-]{0,8})\.(-?\d{0,10})\.([\da-z]{0,9}))?$/

/**
 * The next offset of each partition of a stream, and the log to which they belong. An event id lists the offsets in
 * partition order, with an empty entry for a partition that is not read: `15.7..0`. After a tilde come short hashes of
 * the cluster's and the topic's IDs, the restore epoch, and the second at which the stream last caught up.
 */
export class Positions {
  readonly #offsets: (number | undefined)[] = []
  #hashes: LogIdentity = {}
  #caughtUpMs: number | undefined
  #suffix = ''

  static parse(id: string): Positions {
    const match = EVENT_ID.exec(id)
    if (match === null) throw new HttpError(400, `${id.slice(0, 100)} is not an event id of a stream`)
    const [, offsets, clusterId, topicId, epoch, seconds] = match
    const positions = new Positions()
    for (const [partition, text] of offsets!.split('.').entries())
      if (text !== '') positions.set(partition, Number(text))
    positions.#hashes = { clusterId, topicId, restoreEpoch: epoch && epoch !== '-' ? Number(epoch) : undefined }
    if (seconds) positions.caughtUp(Number.parseInt(seconds, 36) * 1000)
    return positions
  }

  /** The highest partition number plus one. */
  get length(): number {
    return this.#offsets.length
  }

  get caughtUpMs(): number | undefined {
    return this.#caughtUpMs
  }

  get id(): string {
    return this.#offsets.join('.') + this.#suffix
  }

  get(partition: number): number | undefined {
    return this.#offsets[partition]
  }

  set(partition: number, offset: number): void {
    this.#offsets[partition] = offset
  }

  /** Returns positions in the same log, without offsets. */
  inSameLog(): Positions {
    const positions = new Positions()
    positions.#hashes = this.#hashes
    positions.#caughtUpMs = this.#caughtUpMs
    positions.#format()
    return positions
  }

  /** Returns the position in each partition that is read. A hash that matches the present ID stands for that ID. */
  list(topic: string, now: LogIdentity): Position[] {
    const expand = (hash: string | undefined, id: string | undefined) => (hash === shortHash(id) ? id : hash)
    const log = {
      clusterId: expand(this.#hashes.clusterId, now.clusterId),
      topicId: expand(this.#hashes.topicId, now.topicId),
      restoreEpoch: this.#hashes.restoreEpoch,
      caughtUpMs: this.#caughtUpMs,
    }
    return this.#offsets.flatMap((offset, partition) =>
      offset === undefined ? [] : { ...log, topic, partition, offset },
    )
  }

  /** Declares that all offsets belong to this log. */
  identify({ clusterId, topicId, restoreEpoch }: LogIdentity): void {
    this.#hashes = { clusterId: shortHash(clusterId), topicId: shortHash(topicId), restoreEpoch }
    this.#format()
  }

  caughtUp(timeMs: number): void {
    this.#caughtUpMs = timeMs
    this.#format()
  }

  #format(): void {
    const { clusterId = '', topicId = '', restoreEpoch = '' } = this.#hashes
    const seconds = this.#caughtUpMs === undefined ? '' : Math.floor(this.#caughtUpMs / 1000).toString(36)
    this.#suffix = `~${clusterId}.${topicId}.${restoreEpoch}.${seconds}`
  }
}

/** Every event repeats the IDs, so they are cut to 36 bits. */
function shortHash(id: string | undefined): string | undefined {
  return id && createHash('sha256').update(id).digest('base64url').slice(0, 6)
}

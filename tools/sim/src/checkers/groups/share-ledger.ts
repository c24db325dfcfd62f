import { demand } from '../violation.ts'

/** One share session of a worker, with its connection. */
export interface Stay {
  readonly worker: string
  /**
   * A message for each record that was delivered to another worker while this share session had it locked. These are
   * violations, and fail the run, only if a later response shows that the session was still open.
   */
  readonly doubts: string[]
}

export interface Delivery {
  readonly stay: Stay
  readonly deliveryCount: number
  /** The epoch of the leader that served the fetch, or `undefined` if it changed during the fetch. */
  readonly leaderEpoch: number | undefined
  readonly askedMs: number
  readonly receivedMs: number
}

interface Story {
  readonly deliveries: Delivery[]
  /** Deliveries that the worker has not acknowledged yet. */
  readonly held: Set<Delivery>
  isAcceptSent: boolean
  /** The first response that confirmed the record's final acknowledgement. */
  finished?: { readonly atMs: number; readonly leaderEpoch: number }
}

/** Tracks every delivery and acknowledgement of one partition's records in a share group. */
export class ShareLedger {
  readonly #name: string
  readonly #limits: { readonly lockMs: number; readonly deliveryCountLimit: number }
  readonly #stories = new Map<number, Story>()

  constructor(name: string, limits: { readonly lockMs: number; readonly deliveryCountLimit: number }) {
    this.#name = name
    this.#limits = limits
  }

  delivered(offset: number, delivery: Delivery): void {
    const story = this.#stories.get(offset) ?? { deliveries: [], held: new Set(), isAcceptSent: false }
    this.#stories.set(offset, story)
    const { stay, deliveryCount, leaderEpoch, askedMs, receivedMs } = delivery
    const what = `${this.#name} offset ${offset}, given to ${stay.worker} at ${receivedMs.toFixed()} ms,`
    demand(deliveryCount <= this.#limits.deliveryCountLimit, () => `${what} has ${deliveryCount} deliveries`)
    // A replaced leader may keep delivering records until it learns of the change.
    if (leaderEpoch !== undefined) {
      const { finished } = story
      const isFinished = finished !== undefined && finished.atMs < askedMs && finished.leaderEpoch <= leaderEpoch
      demand(!isFinished, () => `${what} was finished at ${finished!.atMs.toFixed()} ms`)
      const isRepeated = story.deliveries.some(
        (other) => other.leaderEpoch === leaderEpoch && other.deliveryCount === deliveryCount,
      )
      demand(!isRepeated, () => `${what} was not counted: it had ${deliveryCount} deliveries before`)
      for (const other of story.held) {
        const isLocked = other.leaderEpoch === leaderEpoch && receivedMs < other.askedMs + this.#limits.lockMs
        const isEarlier = other.deliveryCount < deliveryCount
        if (isLocked && isEarlier) other.stay.doubts.push(`${what} was still locked for ${other.stay.worker}`)
      }
    }
    story.deliveries.push(delivery)
    story.held.add(delivery)
  }

  verdictSent(offset: number, delivery: Delivery, isAccepted: boolean): void {
    const story = this.#stories.get(offset)!
    story.held.delete(delivery)
    story.isAcceptSent ||= isAccepted
  }

  finished(offset: number, atMs: number, leaderEpoch: number): void {
    this.#stories.get(offset)!.finished ??= { atMs, leaderEpoch }
  }

  /**
   * Runs the final checks once the group has no lag. `letters` has the offsets sent to the dead letter topic, if there
   * is one.
   */
  checkEnd(offsets: readonly number[], letters: ReadonlySet<number> | undefined): void {
    for (const offset of offsets) {
      const story = this.#stories.get(offset)
      const isDealtWith = letters === undefined ? story !== undefined : story?.isAcceptSent || letters.has(offset)
      demand(
        isDealtWith,
        () => `${this.#name} offset ${offset} is lost, after ${story?.deliveries.length ?? 0} deliveries`,
      )
    }
  }
}

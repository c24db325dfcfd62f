import type { Uuid } from '@ottla/protocol'
import { changeState, type RemoteSegment, type SegmentState } from '@ottla/tiered-storage'
import { logFailure, type TieringContext } from './tiering-context.ts'

const MARKS_PER_BATCH = 500
const DELETES_TOGETHER = 8
/** How long another broker's copy may stay unfinished after it was first seen, if that broker is fenced, and if not. */
const FENCED_GRACE_MS = 5_000
const GRACE_MS = 60_000
/** An aborted upload can still create objects after they were deleted, so they are deleted again after this time. */
const SECOND_DELETE_MS = 60_000

/**
 * Deletes remote segments: records `delete-started`, deletes the objects, and records `delete-finished`. A segment whose
 * deletion fails stays in the metadata, so that whichever broker is responsible for it next tries again.
 */
export class SegmentDeleter {
  /** The segments that this broker has decided to delete. They never count as copied, even before that is recorded. */
  readonly condemned = new Set<Uuid>()
  /** The segments that this broker is uploading or deleting right now. */
  readonly busy = new Set<Uuid>()
  readonly #context: TieringContext
  /** The time at which each unfinished copy of another broker was first seen. */
  readonly #firstSeen = new Map<Uuid, { readonly segment: RemoteSegment; readonly atMs: number }>()
  /** Aborted copies that are waiting for their second deletion. */
  readonly #aborted = new Map<Uuid, { readonly segment: RemoteSegment; readonly dueMs: number; isHeld: boolean }>()
  #isRepeating = false

  constructor(context: TieringContext) {
    this.#context = context
  }

  /**
   * Whether a segment in the state `copy-started` will never be finished. A former leader may be about to record its
   * end, so it gets some time to do that, or to clean up by itself.
   */
  isAbandoned(segment: RemoteSegment): boolean {
    const { clock, brokerId, image } = this.#context
    if (this.busy.has(segment.id)) return false
    if (segment.brokerId === brokerId) return true
    const seen = this.#firstSeen.get(segment.id) ?? { segment, atMs: clock.monotonicMs() }
    this.#firstSeen.set(segment.id, seen)
    const isAlive = image().brokers.get(segment.brokerId)?.isFenced === false
    return clock.monotonicMs() - seen.atMs >= (isAlive ? GRACE_MS : FENCED_GRACE_MS)
  }

  /** Deletes segments of one partition. Rejects if any of them is left. */
  async delete(all: readonly RemoteSegment[]): Promise<void> {
    const { clock, brokerId } = this.#context
    const segments = all.filter(({ id }) => !this.busy.has(id) && this.#aborted.get(id)?.isHeld !== true)
    for (const segment of segments) {
      this.busy.add(segment.id)
      this.condemned.add(segment.id)
    }
    try {
      for (let at = 0; at < segments.length; at += MARKS_PER_BATCH) {
        await this.#record(segments.slice(at, at + MARKS_PER_BATCH), 'delete-started')
      }
      for (const segment of segments) {
        if (segment.state !== 'copy-started' || segment.brokerId === brokerId || this.#aborted.has(segment.id)) continue
        // The other broker may be cut off from the cluster and still uploading. Keep the segment in the metadata until
        // the second deletion, so that it is not forgotten if this broker stops.
        this.#aborted.set(segment.id, { segment, dueMs: clock.monotonicMs() + SECOND_DELETE_MS, isHeld: true })
      }
      await this.#deleteMarked(segments)
    } finally {
      for (const { id } of segments) this.busy.delete(id)
    }
  }

  /** Removes the remains of this broker's failed copy. Never rejects: `repeatDeletions` tries again later. */
  async discard(segment: RemoteSegment): Promise<void> {
    const { clock } = this.#context
    this.#aborted.set(segment.id, { segment, dueMs: clock.monotonicMs() + SECOND_DELETE_MS, isHeld: false })
    await this.delete([segment]).catch((error: unknown) => this.#logFailure(segment, error))
  }

  /** Deletes the objects of aborted copies for the second time, and forgets the segments that have been settled. */
  async repeatDeletions(): Promise<void> {
    const { clock, metadata } = this.#context
    for (const [id, { segment }] of this.#firstSeen) {
      if (metadata.segmentsOf(segment.partition)?.get(id)?.state !== 'copy-started') this.#firstSeen.delete(id)
    }
    if (this.#isRepeating) return
    this.#isRepeating = true
    for (const [id, aborted] of this.#aborted) {
      if (aborted.dueMs > clock.monotonicMs() || this.busy.has(id)) continue
      aborted.isHeld = false
      try {
        await this.delete([aborted.segment])
        this.#aborted.delete(id)
      } catch (error) {
        this.#logFailure(aborted.segment, error)
        break
      }
    }
    this.#isRepeating = false
  }

  async #deleteMarked(segments: readonly RemoteSegment[]): Promise<void> {
    const { storage, meter, signal } = this.#context
    const errors: unknown[] = []
    for (let at = 0; at < segments.length; at += DELETES_TOGETHER) {
      const some = segments.slice(at, at + DELETES_TOGETHER)
      const counts = meter.of(some[0]!.partition.topic)
      counts.deleteRequests += some.length
      const outcomes = await Promise.allSettled(some.map((segment) => storage.deleteSegment(segment, signal)))
      const deleted = some.filter((_, index) => outcomes[index]!.status === 'fulfilled')
      counts.deleteErrors += some.length - deleted.length
      for (const outcome of outcomes) if (outcome.status === 'rejected') errors.push(outcome.reason)
      await this.#record(
        deleted.filter(({ id }) => this.#aborted.get(id)?.isHeld !== true),
        'delete-finished',
      )
      // One segment that cannot be deleted must not keep the others, but there is no point in trying all in an outage.
      if (deleted.length === 0) break
    }
    if (errors.length > 0) throw errors[0]
  }

  /** Records a state of those segments that the metadata still has in an earlier state. */
  async #record(segments: readonly RemoteSegment[], state: SegmentState): Promise<void> {
    const { metadata, brokerId, clock } = this.#context
    const [first] = segments
    if (first === undefined) return
    const known = metadata.segmentsOf(first.partition)
    const events = segments
      .flatMap(({ id }) => known?.get(id) ?? [])
      .filter((segment) => segment.state !== state)
      .map((segment) => changeState(segment, state, { brokerId, nowMs: clock.now() }))
    await metadata.write(first.partition, events)
    for (const { id } of segments) this.condemned.delete(id)
  }

  #logFailure({ partition, id }: RemoteSegment, error: unknown): void {
    const fields = { topic: partition.topic, partition: partition.partition, segmentId: id }
    logFailure(this.#context, fields, error, 'cannot delete the remains of a failed copy; retrying')
  }
}

import type { Position, Verdict } from '@ottla/client'
import { gapOf, isReplaced, onVerdict } from '@ottla/client/parts'
import { minOf } from '@ottla/platform'
import type { PartitionOffset } from '../../../define/connector.ts'
import type { Pipeline } from '../../pipeline.ts'
import { SinkIntake } from '../sink-intake.ts'
import { keyOf, nameOf, parseOrigin, type SinkPartition } from '../sink-partitions.ts'
import { loadIncarnations } from './incarnations.ts'
import type { SinkParts, SinkPositions } from './sink-positions.ts'
import { TombstoneWatch } from './tombstone-watch.ts'
import { checkOnline, withTruncation } from './verdicts.ts'

/** The fields of a position that the group does not keep. Its offsets even vanish with their topic. */
interface Note extends Pick<Position, 'clusterId' | 'topicId' | 'restoreEpoch' | 'caughtUpMs'> {
  /** A truncation at which the task has stopped. The log does not show it once it has grown again. */
  readonly truncation?: { readonly from: number; readonly to: number }
}

/** Checks the positions of a sink whose offsets are those of its consumer group. */
export class GroupPositions implements SinkPositions {
  readonly intake: SinkIntake
  readonly consumerSettings = {}
  readonly handlesFailures: boolean
  readonly #parts: SinkParts
  readonly #notes = new Map<string, Note>()
  #tombstones: TombstoneWatch | undefined

  constructor(parts: SinkParts, pipeline: Pipeline, handlesFailures: boolean) {
    this.#parts = parts
    this.intake = new SinkIntake(parts.scope, pipeline)
    this.handlesFailures = handlesFailures
  }

  get needsDistinctOffsets(): boolean {
    return this.#parts.task.identifiesByOffset ?? false
  }

  async onOpen(states: readonly SinkPartition[]): Promise<void> {
    const { scope, input, task } = this.#parts
    const { client } = input.log
    this.#tombstones ??= new TombstoneWatch(client, scope.context, scope.config['offset.flush.interval.ms'])
    const notes = (await scope.host.readNotes({ kind: 'position', isFresh: true })) as ReadonlyMap<string, Note>
    const committed = await scope.retrying(() => input.consumer.committed(states))
    const commits = new Map(committed.map((commit) => [keyOf(commit), parseOrigin(commit.metadata)]))
    const found = await this.#check(
      states.map((state) => {
        const [note, origin] = [notes.get(keyOf(state)), commits.get(keyOf(state))]
        const { clusterId, topicId, restoreEpoch } =
          (origin ?? note)?.topicId === note?.topicId ? { ...note } : { ...origin }
        return { ...nameOf(state), offset: state.read, clusterId, topicId, restoreEpoch }
      }),
    )
    const verdicts = states.map((state, at) => {
      const note = notes.get(keyOf(state))
      const { from = -1, to } = note?.truncation ?? {}
      const isForeign = commits.has(keyOf(state)) && commits.get(keyOf(state)) === undefined
      const verdict = isForeign
        ? ofForeignOffset(found[at]!)
        : withTruncation(found[at]!, state.read <= from ? to : undefined)
      const { clusterId, topicId, restoreEpoch, offset } = verdict.next
      state.identity = { clusterId, topicId, restoreEpoch }
      if (note !== undefined) this.#notes.set(keyOf(state), note)
      this.#tombstones!.open(state, verdict.kind === 'recreated' ? undefined : note?.caughtUpMs)
      if (!isForeign && offset !== state.read && mustSeekAtOpen(verdict)) state.seekTo = offset
      return verdict
    })
    await this.#report(verdicts)
    await this.#store(states.filter((state) => !notes.has(keyOf(state))))
    if (task.identifiesByOffset) await this.#nameIncarnations(states)
  }

  async findRestarts(): Promise<PartitionOffset[]> {
    const { scope, input } = this.#parts
    const doubted = input.readable.filter(
      ({ lost, topic, identity }) => lost !== undefined || isReplaced(input.log.client, { ...identity, topic }),
    )
    if (doubted.length === 0) return []
    const found = await this.#check(
      doubted.map((state) => ({ ...nameOf(state), ...state.identity, offset: state.read })),
    )
    const verdicts: Verdict[] = []
    const restarts: PartitionOffset[] = []
    for (const [at, state] of doubted.entries()) {
      const verdict = await this.#withConsumersTruncation(state, found[at]!)
      const { offset } = verdict.next
      const restart = () => void restarts.push({ ...nameOf(state), offset })
      // The consumer may have been reset for records that are only in the queue.
      const reread = () => {
        state.seekTo ??= offset
      }
      onVerdict(verdict, {
        continues: reread,
        partitionsAdded: reread,
        tombstonesLost: reread,
        // The consumer has applied auto.offset.reset.
        overtaken: () => {},
        truncated: restart,
        moved: restart,
        recreated: restart,
        unknown: ({ reason }) => (reason === 'other-cluster' ? restart() : reread()),
      })
      state.lost = undefined
      verdicts.push(verdict)
    }
    await this.#report(verdicts, () => this.#parts.task.drain?.(doubted.map(nameOf)))
    if (restarts.length > 0) scope.logger.warn({ restarts }, 'offsets start again in some partitions')
    return restarts
  }

  isGone({ topic, identity }: SinkPartition): boolean {
    const { client } = this.#parts.input.log
    return identity?.topicId !== undefined && client.metadata.topic(topic)?.id !== identity.topicId
  }

  async aroundCommit(flushed: readonly SinkPartition[], commit: () => Promise<void>): Promise<void> {
    const { scope, needsKeyOrder } = this.#parts
    const tombstones = this.#tombstones!
    const positions = flushed.map((state) => ({ ...nameOf(state), offset: state.flushed }))
    const skipping = flushed.filter(({ skippedTo, checked }) => needsKeyOrder && skippedTo > checked)
    scope.gaps.report(await tombstones.findGaps(skipping.map((state) => ({ ...nameOf(state), offset: state.checked }))))
    await commit()
    for (const [at, state] of flushed.entries()) state.checked = positions[at]!.offset
    if (needsKeyOrder) await tombstones.measure(positions)
    // A note describes the committed offset, so it changes only after the commit.
    await this.#store(flushed.filter((state) => state.committed !== undefined && this.#isOutdated(state)))
  }

  #check(positions: readonly Position[]): Promise<Verdict[]> {
    const { scope, input } = this.#parts
    return scope.retrying(() =>
      checkOnline(input.log.client, positions, { signal: scope.signal, resetsToStart: input.resetsToStart }),
    )
  }

  /** The consumer knows the leader epochs, so it also notices a log that has grown again. */
  async #withConsumersTruncation(state: SinkPartition, verdict: Verdict): Promise<Verdict> {
    const { lost, read } = state
    if (lost === undefined) return verdict
    // After a reset, the queue ends with the records that the consumer has read since.
    const [position] = await this.#parts.input.findPositions([state])
    const offsets = [position?.offset ?? read, ...state.queue.map(({ offset }) => offset)]
    return withTruncation(verdict, lost.truncatedTo ?? minOf(offsets))
  }

  /** If the task stops, `drain` writes its buffered records, which the next run cannot read again. */
  async #report(verdicts: readonly Verdict[], drain?: () => unknown): Promise<void> {
    const { scope, partitions } = this.#parts
    try {
      scope.gaps.report(verdicts.flatMap((verdict) => gapOf(verdict) ?? []))
    } catch (error) {
      if (drain !== undefined) await scope.attempt('drain', () => scope.call('flush', drain))
      for (const { kind, before, next } of verdicts)
        if (kind === 'truncated') await this.#store([partitions.get(before)], { from: before.offset, to: next.offset })
      throw error
    }
  }

  #isOutdated(state: SinkPartition): boolean {
    const { clusterId, topicId, restoreEpoch, caughtUpMs, truncation } = this.#notes.get(keyOf(state)) ?? {}
    const now = state.identity
    if (clusterId !== now?.clusterId || topicId !== now?.topicId || restoreEpoch !== now?.restoreEpoch) return true
    return (truncation !== undefined && !this.#parts.scope.failure) || this.#tombstones!.isStale(state, caughtUpMs)
  }

  async #store(states: readonly SinkPartition[], truncation?: Note['truncation']): Promise<void> {
    if (states.length === 0) return
    const { scope } = this.#parts
    const changes: Record<string, Note> = {}
    for (const state of states) {
      const key = keyOf(state)
      const caughtUpMs = this.#tombstones!.caughtUpMsOf(state)
      const kept = truncation ?? (scope.failure && this.#notes.get(key)?.truncation)
      changes[key] = { ...state.identity, caughtUpMs, ...(kept && { truncation: kept }) }
      this.#notes.set(key, changes[key])
    }
    await scope.storeNotes('position', changes)
  }

  async #nameIncarnations(states: readonly SinkPartition[]): Promise<void> {
    const { scope, input } = this.#parts
    for (const [topic, identity] of new Map(states.map(({ topic, identity }) => [topic, identity]))) {
      const { clusterId = '', topicId, restoreEpoch } = identity ?? {}
      if (topicId === undefined) continue
      const reader = { client: input.log.client, consumer: input.consumer, topic }
      const incarnationAt = await scope.retrying(() =>
        loadIncarnations(scope, reader, { clusterId, topicId, restoreEpoch }),
      )
      for (const state of states) if (state.topic === topic) state.incarnationAt = incarnationAt
    }
  }
}

/** An offset that another client has committed may belong to the log after its move. */
function ofForeignOffset(verdict: Verdict): Verdict {
  const { kind, before, next } = verdict
  return kind === 'moved' ? { kind: 'continues', before, next: { ...next, offset: before.offset } } : verdict
}

/** Otherwise the consumer applies `auto.offset.reset` if it has to, as in Kafka. */
function mustSeekAtOpen(verdict: Verdict): boolean {
  return onVerdict(verdict, {
    continues: () => false,
    partitionsAdded: () => false,
    tombstonesLost: () => false,
    overtaken: () => false,
    truncated: () => true,
    moved: () => true,
    // Offsets are committed by name, so a task can commit one just after its topic was replaced.
    recreated: () => true,
    // An offset from another cluster was copied on purpose.
    unknown: () => false,
  })
}

import type { Consumer } from '@ottla/client'
import { maxOf, minOf } from '@ottla/platform'
import type { TaskScope } from '../../task-scope.ts'
import type { SinkLog } from '../sink-log.ts'
import type { SinkPartition } from '../sink-partitions.ts'
import { ForeignKeys, type ForeignPartition } from './foreign-keys.ts'
import { type Doubt, LOOKUP_COUNT, Placement } from './placement.ts'

/** Each barrier waits for a commit of all tasks, so keys that keep moving would stall the sink. */
const MOVES_MAX = 8
/** For lasting doubts, too many uncommitted records are not read again for this long. */
const OVERFULL_MS = 60_000

/**
 * Orders the tasks that share a topic. If a record's key has an older, uncommitted record in another task's partition,
 * its time is a barrier: the task does not pass it until the group has committed all earlier records. The task with
 * the oldest uncommitted record is never held, so there is no deadlock.
 */
export class Barriers {
  readonly #topic: string
  readonly #log: SinkLog
  readonly #consumer: Consumer
  readonly #scope: TaskScope
  readonly #placements = new Map<number, Placement>()
  readonly #foreign: ForeignKeys
  #partitions: readonly ForeignPartition[] = []
  #doubts: Doubt[] = []
  #timesMs: number[] = []
  #passedMs = -Infinity
  #moveCount = 0
  #overfullUntilMs = -Infinity

  constructor(topic: string, log: SinkLog, consumer: Consumer, scope: TaskScope) {
    this.#topic = topic
    this.#log = log
    this.#consumer = consumer
    this.#scope = scope
    this.#foreign = new ForeignKeys(log)
  }

  /** Only records before this time may be delivered. */
  get limitMs(): number {
    return minOf(this.#timesMs)
  }

  /** Adds the barriers for the queued records before `ends`, which has an offset for each partition of the topic. */
  async inspect(own: readonly SinkPartition[], ends: readonly number[]): Promise<void> {
    if (own.length >= ends.length || this.#moveCount >= MOVES_MAX) return
    for (const state of own) if (state.queue.length > 0) await this.#observe(state, ends)
    const isOverfull = this.#scope.clock.monotonicMs() < this.#overfullUntilMs
    const doubts = this.#doubts.filter(({ timeMs, isLasting }) => timeMs > this.#passedMs && !(isLasting && isOverfull))
    this.#doubts = doubts.sort((one, other) => one.timeMs - other.timeMs)
    if (doubts.length === 0 || doubts[0]!.timeMs >= this.limitMs) return
    this.#partitions = ends.map((end, partition) => ({ topic: this.#topic, partition, end }))
    const others = this.#partitions.filter(({ partition }) => !own.some((state) => state.partition === partition))
    if (await this.#foreign.read(others, doubts.at(-1)!.timeMs, () => this.#findUncommitted())) return this.#resolve()
    this.#overfullUntilMs = this.#scope.clock.monotonicMs() + OVERFULL_MS
    // Waiting is as exact as looking. Lasting doubts would make the tasks wait all the time.
    this.#doubts = doubts.filter(({ isLasting }) => !isLasting)
    if (this.#doubts.length > 0) this.#timesMs.push(this.#doubts[0]!.timeMs)
  }

  /** Removes the barriers that the group has reached. */
  async advance(): Promise<void> {
    if (this.#timesMs.length === 0) return
    const all = this.#partitions
    const [starts, ends] = await Promise.all([this.#findUncommitted(), this.#log.offsetsAt(all, 'latest')])
    const oldestMs = minOf(
      await Promise.all(all.map((one, at) => this.#log.findFirstTime(one, starts[at]!, ends[at]!))),
    )
    this.#passedMs = maxOf([this.#passedMs, ...this.#timesMs.filter((timeMs) => timeMs <= oldestMs)])
    this.#timesMs = this.#timesMs.filter((timeMs) => timeMs > oldestMs)
  }

  async #observe(state: SinkPartition, ends: readonly number[]): Promise<void> {
    let placement = this.#placements.get(state.partition)
    if (placement === undefined) {
      // The records before the position have been committed, so their doubts were resolved.
      placement = new Placement()
      const offsets = Array.from({ length: 2 * LOOKUP_COUNT }, (_, back) => state.queue[0]!.offset - back - 1)
      for await (const record of this.#log.readAt(state, offsets)) placement.observe(record, ends.length)
      this.#placements.set(state.partition, placement)
    }
    for (const record of state.queue) {
      if (record.offset >= (ends[state.partition] ?? 0)) break
      const doubt = record.offset < placement.nextOffset ? undefined : placement.observe(record, ends.length)
      if (doubt !== undefined) this.#doubts.push(doubt)
    }
  }

  #resolve(): void {
    for (const doubt of this.#doubts.splice(0)) {
      const sinceMs = maxOf([this.#passedMs, ...this.#timesMs.filter((timeMs) => timeMs <= doubt.timeMs)])
      if (sinceMs === doubt.timeMs) continue
      const hasMoved = this.#foreign.hasKey(doubt, sinceMs)
      if (hasMoved || this.#foreign.hasArrivingKey(doubt, sinceMs)) this.#timesMs.push(doubt.timeMs)
      if (!hasMoved || ++this.#moveCount < MOVES_MAX) continue
      const detail = `producers disagree on the partitions of keys in ${this.#topic}, which several tasks cannot order`
      this.#scope.gaps.report([{ code: 'KEY_ORDER_LOST', subject: this.#topic, detail }])
      break
    }
  }

  /** Returns the first offset that the group has not committed, for all partitions of the topic. */
  async #findUncommitted(): Promise<number[]> {
    const [committed, starts] = await Promise.all([
      this.#consumer.committed(this.#partitions),
      this.#log.offsetsAt(this.#partitions, 'earliest'),
    ])
    for (const { partition, offset } of committed) starts[partition] = Math.max(starts[partition]!, offset)
    return starts
  }
}

import type { Client } from '@ottla/client'
import { CatchUp, checkPositions, gapOf, readTombstoneRetention } from '@ottla/client/parts'
import type { Gap } from '@ottla/platform/gaps'
import type { ConnectorContext, PartitionOffset, TopicPartition } from '../../../define/connector.ts'
import { keyOf, nameOf } from '../sink-partitions.ts'

/** The lag is measured only at commits, so a shorter limit would make a reader that keeps up look late. */
const LAG_MS_MIN = 60_000
const LAG_INTERVALS_MIN = 4

/** Measures when a sink last caught up with its compacted topics, and checks its positions if that is too long ago. */
export class TombstoneWatch {
  readonly #client: Client
  readonly #context: ConnectorContext
  readonly #lagMsMin: number
  readonly #limitsMs = new Map<string, number>()
  readonly #catchUps = new Map<string, CatchUp>()

  /** `intervalMs` is the time between commits. */
  constructor(client: Client, context: ConnectorContext, intervalMs: number) {
    this.#client = client
    this.#context = context
    this.#lagMsMin = Math.max(LAG_MS_MIN, LAG_INTERVALS_MIN * intervalMs)
  }

  /** Starts with a stored time, if there is one. */
  open(partition: TopicPartition, caughtUpMs = this.#context.platform.clock.now()): void {
    this.#catchUps.set(keyOf(partition), new CatchUp(caughtUpMs))
  }

  /** Returns undefined unless the partition's topic is known to be compacted. */
  caughtUpMsOf(partition: TopicPartition): number | undefined {
    const limitMs = this.#limitsMs.get(partition.topic) ?? Infinity
    return limitMs === Infinity ? undefined : this.#catchUps.get(keyOf(partition))?.caughtUpMs
  }

  /** Whether a stored time is so old that even an idle sink should store a new one. */
  isStale(partition: TopicPartition, storedMs = 0): boolean {
    return (this.caughtUpMsOf(partition) ?? 0) - storedMs > (this.#limitsMs.get(partition.topic) ?? Infinity) / 4
  }

  /** Checks the committed positions after which the sink has found offsets without records. */
  async findGaps(positions: readonly PartitionOffset[]): Promise<Gap[]> {
    const nowMs = this.#context.platform.clock.now()
    const late = (await this.#selectCompacted(positions))
      .map((one) => ({ ...nameOf(one), offset: one.offset, caughtUpMs: this.caughtUpMsOf(one) ?? nowMs }))
      .filter(({ topic, caughtUpMs }) => nowMs - caughtUpMs > this.#limitsMs.get(topic)!)
    const verdicts = await checkPositions(this.#client.cluster, late, { signal: this.#context.signal })
    const lost = verdicts.filter(({ kind }) => kind === 'tombstonesLost')
    for (const { before } of lost) this.open(before)
    return lost.flatMap((verdict) => gapOf(verdict) ?? [])
  }

  /** Notes the positions of a commit. */
  async measure(positions: readonly PartitionOffset[]): Promise<void> {
    const { snapshot } = this.#client.metadata
    const online = positions.filter(({ topic, partition }) => snapshot.partition(topic, partition)?.leader !== -1)
    const compacted = await this.#selectCompacted(online)
    if (compacted.length === 0) return
    const nowMs = this.#context.platform.clock.now()
    const ends = await this.#client.admin.partitions.offsetsAt(compacted.map(nameOf), 'latest', 'read-committed')
    for (const [at, one] of compacted.entries()) this.#catchUps.get(keyOf(one))?.note(one.offset, ends[at]!, nowMs)
  }

  async #selectCompacted(positions: readonly PartitionOffset[]): Promise<PartitionOffset[]> {
    for (const { topic } of positions) {
      if (this.#limitsMs.has(topic)) continue
      const retentionMs = await readTombstoneRetention(this.#client, topic)
      if (retentionMs === undefined)
        this.#context.logger.warn(
          { topic },
          'missed tombstones cannot be detected without DescribeConfigs on the topic',
        )
      this.#limitsMs.set(topic, Math.max(retentionMs ?? Infinity, this.#lagMsMin))
    }
    return positions.filter(({ topic }) => this.#limitsMs.get(topic) !== Infinity)
  }
}

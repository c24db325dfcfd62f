import type { Client } from '@ottla/client'
import { supportsLinks } from '@ottla/metadata'
import { assert } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { listOffsetsApi } from '@ottla/protocol/messages'
import type { LinkContext } from '../link-context.ts'
import type { LinkedPartitionStatus } from '../link-contract.ts'
import { askPeer } from './peers.ts'
import { collectProblems } from './problems.ts'
import type { LinkedTopic } from './stored-links.ts'

/** The leaders' reports at one time. */
export interface LeaderReports {
  /** Returns the state of each partition, or `undefined` if the leader in `topic` has not reported it. */
  of(topic: LinkedTopic): (LinkedPartitionStatus | undefined)[]
  /** One message for each live broker that has not responded. */
  readonly problems: readonly string[]
}

/** The last known offsets of a partition. -1 means unknown. */
export interface PartitionProgress {
  readonly partition: number
  copiedOffset: number
  sourceEndOffset: number
}

/** Measures how far a link's partitions are copied, and remembers that for the time when the source is gone. */
export class Progress {
  readonly #context: LinkContext
  readonly #link: string
  readonly #known = new Map<Uuid, PartitionProgress[]>()

  constructor(context: LinkContext, link: string) {
    this.#context = context
    this.#link = link
  }

  of({ id, partitions }: Pick<LinkedTopic, 'id' | 'partitions'>): PartitionProgress[] {
    const known = this.#known.get(id) ?? []
    this.#known.set(id, known)
    while (known.length < partitions.length)
      known.push({ partition: known.length, copiedOffset: -1, sourceEndOffset: -1 })
    return known
  }

  /** Returns how many of the source's offsets are not copied, or -1 if that is unknown for a partition. */
  lagOf(topic: LinkedTopic): number {
    const partitions = this.of(topic)
    if (partitions.some(({ copiedOffset, sourceEndOffset }) => copiedOffset < 0 || sourceEndOffset < 0)) return -1
    return partitions.reduce((sum, each) => sum + Math.max(0, each.sourceEndOffset - each.copiedOffset), 0)
  }

  /** Asks all live brokers. A broker responds only once its metadata is as new as this broker's. */
  async askLeaders(): Promise<LeaderReports> {
    const { brokers, topicsById } = this.#context.metadata.image
    for (const id of this.#known.keys()) if (!topicsById.has(id)) this.#known.delete(id)
    const statuses = new Map<string, LinkedPartitionStatus>()
    const ask = async (brokerId: number) => {
      for (const status of (await askPeer(this.#context, brokerId, this.#link)).partitions) {
        statuses.set(`${status.topicId}:${status.partition}:${status.leaderEpoch}`, status)
        const topic = topicsById.get(status.topicId)
        const known = topic && this.of(topic)[status.partition]
        if (known === undefined) continue
        known.copiedOffset = status.copiedOffset
        known.sourceEndOffset = Math.max(known.sourceEndOffset, status.sourceEndOffset)
      }
      return []
    }
    const live = [...brokers.values()].filter((broker) => !broker.isFenced && supportsLinks(broker))
    const problems = await Promise.all(live.map(({ id }) => collectProblems(`broker ${id}`, () => ask(id))))
    return {
      of: ({ id, partitions }) =>
        partitions.map(({ leaderEpoch }, index) => statuses.get(`${id}:${index}:${leaderEpoch}`)),
      problems: problems.flat(),
    }
  }

  /** Returns the source's end offsets for each topic. Rejects unless all partitions have responded. */
  async askSource(source: Client, topics: readonly LinkedTopic[], isolation?: 'read-committed'): Promise<number[][]> {
    const wanted = topics.flatMap(({ name, partitions }) =>
      partitions.map((_, partition) => ({ topic: name, partition, at: 'latest' as const })),
    )
    // A source without isolation levels has no transactions.
    const hasLevels = isolation !== undefined && (await source.anyConnection()).versionFor(listOffsetsApi) >= 2
    const found = await source.admin.partitions.offsets(wanted, hasLevels ? { isolation } : undefined)
    assert(found.length === wanted.length, "the source's end offsets do not match the partitions")
    let next = 0
    const ends = topics.map((topic) =>
      topic.partitions.map((_, partition) => {
        const result = found[next++]!
        if (result.error !== undefined) return -1
        if (isolation === undefined) this.of(topic)[partition]!.sourceEndOffset = result.offset
        return result.offset
      }),
    )
    const failure = found.find(({ error }) => error !== undefined)?.error
    if (failure !== undefined) throw failure
    return ends
  }
}

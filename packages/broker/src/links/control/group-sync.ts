import type { Client, CommittedOffset } from '@ottla/client'
import { findStatelessGroups } from '@ottla/client/service-topics'
import { compileLinearRegex } from '@ottla/coordinator'
import { CONSUMER_OFFSETS, type LinkImage } from '@ottla/metadata'
import { inTurns, pushAll } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import type { LinkReport } from '@ottla/protocol/records'
import type { LinkContext } from '../link-context.ts'
import { askPeer, type CopiedGroup, type GroupResult } from './peers.ts'
import { collectProblems } from './problems.ts'
import type { LeaderReports, Progress } from './progress.ts'
import type { LinkedTopic } from './stored-links.ts'
import type { TopicSync } from './topic-sync.ts'

type GroupReport = LinkReport['links'][number]['groups'][number]

interface SourceGroup {
  readonly groupId: string
  readonly offsets: readonly CommittedOffset[]
}

/** A group's offsets, limited to the copied records. `lag` is the sum of the amounts by which they were lowered. */
type ClampedGroup = CopiedGroup & { readonly lag: number }

const GROUPS_PER_REQUEST = 100

/** Copies the committed offsets of the source's groups. */
export class GroupSync {
  /** The outcome of the last sync, by group id. */
  readonly reports = new Map<string, GroupReport>()
  /** The source's share groups, whose state is not copied. */
  shareGroupIds: readonly string[] = []
  /** Describes the applications whose state is not copied. */
  notes: readonly string[] = []
  readonly #context: LinkContext
  readonly #progress: Progress
  readonly #topics: TopicSync
  #activeIds: ReadonlySet<string> = new Set()

  constructor(context: LinkContext, progress: Progress, topics: TopicSync) {
    this.#topics = topics
    this.#context = context
    this.#progress = progress
  }

  /** Copies the offsets in `topics`, and returns the problems. With `isFinal`, every offset that is not copied is one. */
  async run(source: Client, link: LinkImage, topics: readonly LinkedTopic[], isFinal: boolean): Promise<string[]> {
    if (link.groupPattern === '') this.reports.clear()
    if (topics.length === 0 || link.groupPattern === '') return []
    const byName = new Map(topics.map((topic) => [topic.name, topic]))
    const groupIds = await this.#listGroups(source, link)
    const problems: string[] = []
    const found: SourceGroup[] = []
    for (let start = 0; start < groupIds.length; start += GROUPS_PER_REQUEST) {
      for (const result of await readOffsets(
        source,
        groupIds.slice(start, start + GROUPS_PER_REQUEST),
        byName,
        isFinal,
      )) {
        if (result.error !== undefined) problems.push(`the source's group ${result.groupId}: ${result.error.message}`)
        else if (result.offsets.length > 0) found.push(result)
        else if (!isFinal) this.reports.delete(result.groupId)
      }
    }
    const { omittedIds, notes } = findStatelessGroups(
      found.map(({ groupId }) => groupId),
      await this.#topics.listUncopied(source, link),
    )
    this.notes = notes
    const groups = found.filter(({ groupId }) => !omittedIds.has(groupId))
    if (groups.length === 0) return problems
    const leaders = await this.#progress.askLeaders()
    const unled = isFinal ? topics.find((topic) => leaders.of(topic).includes(undefined)) : undefined
    if (unled !== undefined) return [`a partition of topic ${unled.name} has no leader in this cluster`]
    return [...problems, ...(await this.#commit(link, clampOffsets(groups, topics, leaders), isFinal))]
  }

  async #listGroups(source: Client, link: LinkImage): Promise<string[]> {
    const pattern = compileLinearRegex(link.groupPattern, 'The group pattern')
    const listed = await source.admin.groups.list()
    const selected = new Set<string>()
    // A group whose coordinator is down is in no broker's list, so the known groups are added.
    await inTurns(this.#context.platform.clock, [...listed, ...this.reports.values()], ({ groupId }) => {
      if (pattern.matches(groupId)) selected.add(groupId)
      else this.reports.delete(groupId)
    })
    this.#activeIds = new Set(
      listed.filter(({ state }) => !/^(Empty|Dead|)$/.test(state)).map(({ groupId }) => groupId),
    )
    this.shareGroupIds = listed
      .filter(({ type, groupId }) => type === 'Share' && selected.has(groupId))
      .map(({ groupId }) => groupId)
    for (const groupId of this.shareGroupIds) selected.delete(groupId)
    return [...selected]
  }

  async #commit(link: LinkImage, groups: readonly ClampedGroup[], isFinal: boolean): Promise<string[]> {
    const byBroker = new Map<number, ClampedGroup[]>()
    for (const group of groups) {
      const { brokerId } = await this.#context.coordinators.topics.placeOf(CONSUMER_OFFSETS, group.groupId)
      if (!byBroker.has(brokerId)) byBroker.set(brokerId, [])
      byBroker.get(brokerId)!.push(group)
    }
    const commitAt = async (brokerId: number, all: readonly ClampedGroup[]) => {
      const problems: string[] = []
      for (let start = 0; start < all.length; start += GROUPS_PER_REQUEST) {
        const batch = all.slice(start, start + GROUPS_PER_REQUEST)
        const { groups: results } = await askPeer(this.#context, brokerId, link.name, batch)
        pushAll(
          problems,
          batch.flatMap((group, index) => this.#noteResult(group, results[index]!, isFinal)),
        )
      }
      return problems
    }
    const commits = [...byBroker].map(([id, all]) => collectProblems('group offsets', () => commitAt(id, all)))
    return (await Promise.all(commits)).flat()
  }

  #noteResult({ groupId, lag }: ClampedGroup, { errorCode, isAhead }: GroupResult, isFinal: boolean): string[] {
    const report = (state: string) =>
      this.reports.set(groupId, { groupId, state, lag, isActiveOnSource: this.#activeIds.has(groupId) })
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID) {
      report('active-here')
      return isFinal ? [`group ${groupId} has members in this cluster, so its offsets cannot be copied. Stop them`] : []
    }
    const error = KafkaError.fromCode(errorCode)
    report(error !== undefined ? 'retrying' : isAhead ? 'ahead' : lag > 0 ? 'behind' : 'synced')
    return error === undefined ? [] : [`the offsets of group ${groupId} are not copied: ${error.message}`]
  }
}

async function readOffsets(
  source: Client,
  groupIds: readonly string[],
  topics: ReadonlyMap<string, LinkedTopic>,
  isFinal: boolean,
) {
  const read = async (wanted: Parameters<Client['admin']['groups']['committedOf']>[0]) =>
    (await source.admin.groups.committedOf(wanted)).map((result) =>
      result.error !== undefined
        ? result
        : { ...result, offsets: result.offsets.filter(({ topic, offset }) => offset >= 0 && topics.has(topic)) },
    )
  const results = await read(groupIds.map((groupId) => ({ groupId })))
  if (!isFinal) return results
  // Wait for offsets in transactions, but only in these topics: the group may go on consuming others on the source.
  const wanted = results.flatMap((result) => {
    if (result.error !== undefined || result.offsets.length === 0) return []
    const names = [...new Set(result.offsets.map(({ topic }) => topic))]
    const partitions = names.flatMap((topic) =>
      topics.get(topic)!.partitions.map((_, partition) => ({ topic, partition })),
    )
    return [{ groupId: result.groupId, partitions, requireStable: true }]
  })
  return [...results.filter(({ error }) => error !== undefined), ...(await read(wanted))]
}

/** After a failover, an offset above the copy's end would make a consumer skip new records, or reset its position. */
function clampOffsets(
  groups: readonly SourceGroup[],
  topics: readonly LinkedTopic[],
  leaders: LeaderReports,
): ClampedGroup[] {
  const copies = new Map(topics.map((topic) => [topic.name, { ...topic, statuses: leaders.of(topic) }]))
  return groups.map(({ groupId, offsets }) => {
    const copied = new Map<string, CopiedGroup['topics'][number]>()
    let lag = 0
    for (const { topic, partition, offset, metadata } of offsets) {
      const { id, state, statuses } = copies.get(topic)!
      const status = statuses[partition]
      if (status === undefined) continue
      const committedOffset = Math.min(offset, status.copiedOffset)
      lag += offset - committedOffset
      if (!copied.has(topic)) copied.set(topic, { topicId: id, state, partitions: [] })
      copied.get(topic)!.partitions.push({ partitionIndex: partition, committedOffset, committedMetadata: metadata })
    }
    return { groupId, topics: [...copied.values()], lag }
  })
}

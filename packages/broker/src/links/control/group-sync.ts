import type { Client } from '@ottla/client'
import { findLeftBehind } from '@ottla/client/service-topics'
import { compileLinearRegex } from '@ottla/coordinator'
import { CONSUMER_OFFSETS, type LinkImage } from '@ottla/metadata'
import { assert, inTurns, pushAll } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import type { LinkReport } from '@ottla/protocol/records'
import type { LinkContext } from '../link-context.ts'
import { askPeer, type CopiedGroup, type GroupResult } from './peers.ts'
import { collectProblems } from './problems.ts'
import type { LeaderReports, Progress } from './progress.ts'
import { copyShareSettings } from './share-groups.ts'
import { listNamedGroups, readOffsets, readShareOffsets, type SourceGroup } from './source-groups.ts'
import { type LinkedTopic, listTopics } from './stored-links.ts'
import type { TopicSync } from './topic-sync.ts'

type GroupReport = LinkReport['links'][number]['groups'][number]

/** A group's offsets, limited to the copied records. `lag` is the sum of the amounts by which they were lowered. */
type ClampedGroup = CopiedGroup & { readonly lag: number }

const GROUPS_PER_REQUEST = 100

/** Copies the committed offsets of the source's groups, and the start offsets of its share groups. */
export class GroupSync {
  /** The outcome of the last sync, by group id. */
  readonly reports = new Map<string, GroupReport>()
  /** Describes the services and groups whose state is not copied. */
  notes: readonly string[] = []
  readonly #context: LinkContext
  readonly #progress: Progress
  readonly #topics: TopicSync
  readonly #shareIds = new Set<string>()
  #activeIds: ReadonlySet<string> = new Set()

  constructor(context: LinkContext, progress: Progress, topics: TopicSync) {
    this.#topics = topics
    this.#context = context
    this.#progress = progress
  }

  /** Copies the offsets in `topics`, and returns the problems. With `isFinal`, every offset that is not copied is one. */
  async run(source: Client, link: LinkImage, topics: readonly LinkedTopic[], isFinal: boolean): Promise<string[]> {
    if (link.groupPattern === '') this.reports.clear()
    if (topics.length === 0) return []
    const { groupIds, otherIds, unlistedIds } = await this.#listGroups(source, link)
    const { found, problems } = await this.#read(source, groupIds, topics, isFinal)
    const foundIds = found.map(({ groupId }) => groupId)
    const { omittedIds, notes } = findLeftBehind(
      { groupIds: foundIds, topics: listTopics(this.#context, link.name).map(({ name }) => name) },
      { groupIds: otherIds, topics: await this.#topics.listUncopied(source, link) },
    )
    this.notes = [
      ...notes,
      ...unlistedIds.filter((id) => !foundIds.includes(id)).map((id) => `the source shows no offsets of group ${id}`),
      ...(await copyShareSettings(
        this.#context,
        source,
        foundIds.filter((id) => this.#shareIds.has(id)),
      )),
    ]
    const groups = found.filter(({ groupId }) => !omittedIds.has(groupId))
    if (groups.length === 0) return problems
    const leaders = await this.#progress.askLeaders()
    const unled = isFinal ? topics.find((topic) => leaders.of(topic).includes(undefined)) : undefined
    if (unled !== undefined) return [`a partition of topic ${unled.name} has no leader in this cluster`]
    return [...problems, ...(await this.#commit(link, clampOffsets(groups, topics, leaders), isFinal))]
  }

  async #read(source: Client, groupIds: readonly string[], topics: readonly LinkedTopic[], isFinal: boolean) {
    const byName = new Map(topics.map((topic) => [topic.name, topic]))
    const problems: string[] = []
    const found: SourceGroup[] = []
    for (const { isShare, batch } of this.#inBatches(groupIds, (groupId) => groupId)) {
      for (const result of await (isShare ? readShareOffsets : readOffsets)(source, batch, byName, isFinal)) {
        if (result.error !== undefined) problems.push(`the source's group ${result.groupId}: ${result.error.message}`)
        else if (result.offsets.length > 0) found.push(result)
        else if (!isFinal) this.reports.delete(result.groupId)
      }
    }
    return { found, problems }
  }

  *#inBatches<Item>(items: readonly Item[], idOf: (item: Item) => string) {
    for (const isShare of [false, true]) {
      const all = items.filter((item) => this.#shareIds.has(idOf(item)) === isShare)
      for (let start = 0; start < all.length; start += GROUPS_PER_REQUEST)
        yield { isShare, batch: all.slice(start, start + GROUPS_PER_REQUEST) }
    }
  }

  async #listGroups(source: Client, link: LinkImage) {
    const pattern = compileLinearRegex(link.groupPattern, 'The group pattern')
    const listed = link.groupPattern === '' ? [] : await source.admin.groups.list()
    const listedIds = new Set(listed.map(({ groupId }) => groupId))
    const unlistedIds = listNamedGroups(link.groupPattern).filter((id) => !listedIds.has(id) && pattern.matches(id))
    const selected = new Set(unlistedIds)
    // A group whose coordinator is down is in no broker's list, so the known groups are added.
    await inTurns(this.#context.platform.clock, [...listedIds, ...this.reports.keys()], (groupId) => {
      if (pattern.matches(groupId)) selected.add(groupId)
      else this.reports.delete(groupId)
    })
    this.#activeIds = new Set(
      listed.filter(({ state }) => !/^(Empty|Dead|)$/.test(state)).map(({ groupId }) => groupId),
    )
    for (const id of this.#shareIds) if (listedIds.has(id) || !selected.has(id)) this.#shareIds.delete(id)
    for (const { type, groupId } of listed) if (type === 'Share') this.#shareIds.add(groupId)
    return { groupIds: [...selected], otherIds: [...listedIds].filter((id) => !selected.has(id)), unlistedIds }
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
      for (const { isShare, batch } of this.#inBatches(all, ({ groupId }) => groupId)) {
        const copied = isShare ? { shareGroups: batch } : { groups: batch }
        const { groups: results } = await askPeer(this.#context, brokerId, link.name, copied)
        if (results.length === 0)
          return [
            ...problems,
            `broker ${brokerId} cannot copy share groups. Upgrade it, and enable the feature share.version`,
          ]
        assert(results.length === batch.length, 'the results of a commit do not match its groups')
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
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID || errorCode === errorCodes.NON_EMPTY_GROUP) {
      report('active-here')
      return isFinal ? [`group ${groupId} has members in this cluster, so its offsets cannot be copied. Stop them`] : []
    }
    const error = KafkaError.fromCode(errorCode)
    report(error !== undefined ? 'retrying' : isAhead ? 'ahead' : lag > 0 ? 'behind' : 'synced')
    return error === undefined ? [] : [`the offsets of group ${groupId} are not copied: ${error.message}`]
  }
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
      assert(committedOffset >= 0, 'a link would commit an invalid offset')
      lag += offset - committedOffset
      if (!copied.has(topic)) copied.set(topic, { topicId: id, state, partitions: [] })
      copied.get(topic)!.partitions.push({ partitionIndex: partition, committedOffset, committedMetadata: metadata })
    }
    return { groupId, topics: [...copied.values()], lag }
  })
}

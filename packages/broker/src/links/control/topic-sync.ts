import type { Client } from '@ottla/client'
import { findStateNamed } from '@ottla/client/service-topics'
import { ConfigResourceType, configKey, type LinkImage, linkStateOf } from '@ottla/metadata'
import { assert, pushAll } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { LinkChange } from '@ottla/protocol/records'
import type { LinkContext } from '../link-context.ts'
import { syncAcls } from './acl-sync.ts'
import { collectProblems } from './problems.ts'
import { findLostTopics, isOriginal, listSourceTopics, type SourceTopic } from './source-topics.ts'
import { changeLink, type LinkedTopic, listTopics, stepTopics } from './stored-links.ts'
import { selectTopics } from './topic-selection.ts'
import { compareSettings } from './topic-settings.ts'

/** Settings are costly to describe, so a periodic sync compares those of this many topics, in rotation. */
const SETTINGS_PER_ROUND = 200
/** The most metadata records that one change asks for. A larger topic gets its partitions in several rounds. */
const RECORDS_PER_CHANGE = 4_000

/** Copies the source's topics, partition counts and settings, and fails the topics that the source has lost. */
export class TopicSync {
  /** The names of the source's settings that are not copied. */
  readonly skippedSettings = new Set<string>()
  readonly #context: LinkContext
  #round = 0
  #confirmed: ReadonlySet<string> = new Set()
  /** The topics that were lost in the last round. They fail if the next round confirms that. */
  #lost = new Set<Uuid>()

  constructor(context: LinkContext) {
    this.#context = context
  }

  /** Returns the problems. With `promoted`, it checks everything about those topics, and ignores the others. */
  async run(source: Client, link: LinkImage, promoted?: (name: string) => boolean): Promise<string[]> {
    const context = this.#context
    const isWanted = promoted ?? (() => true)
    this.#confirmed = new Set()
    const linked = listTopics(context, link.name)
    const listed = await listSourceTopics(source, link, promoted !== undefined)
    const selected = link.isClosed ? new Set<string>() : await selectTopics(context, source, link, listed)
    for (const { name } of linked) selected.delete(name)
    const problems: string[] = []
    const due: SourceTopic[] = []
    for (const name of [...selected].filter(isWanted)) {
      const problem = findObstacle(context, name, listed)
      if (problem === undefined) due.push(listed.get(name)!)
      else problems.push(problem)
    }
    if (link.syncsAcls && due.length > 0) {
      // A wildcard or prefix may allow access to a new topic, so its denials must arrive before its records.
      const names = due.map(({ name }) => name!)
      const failures = await collectProblems('new topics wait for their ACLs', () =>
        syncAcls(context, source, link, names).then(() => []),
      )
      if (failures.length > 0) due.length = 0
      pushAll(problems, failures)
    }
    const copying = linked.filter(({ name, state }) => state === 'copying' && isWanted(name))
    const turn = this.#round++ % Math.ceil(copying.length / SETTINGS_PER_ROUND)
    const suspects: LinkedTopic[] = []
    copying.forEach((topic, index) => {
      const found = listed.get(topic.name)
      const isTurn = promoted !== undefined || Math.floor(index / SETTINGS_PER_ROUND) === turn
      if (found === undefined || !isOriginal(topic, found)) suspects.push(topic)
      else if (isTurn || found.partitions.length > topic.partitions.length) due.push(found)
    })
    const suspectNames = new Set(suspects.map(({ name }) => name))
    this.#confirmed = new Set([...listed.keys()].filter((name) => !suspectNames.has(name)))
    pushAll(problems, await collectProblems('missing topics', () => this.#failLost(source, link, suspects)))
    for (let start = 0; start < due.length; start += SETTINGS_PER_ROUND) {
      pushAll(problems, await this.#follow(source, link, due.slice(start, start + SETTINGS_PER_ROUND)))
    }
    return problems
  }

  /** Keeps the topics that the last run found on the source. The group offsets of a re-created topic must not be copied. */
  withoutSuspects(topics: readonly LinkedTopic[]): LinkedTopic[] {
    return topics.filter(({ name }) => this.#confirmed.has(name))
  }

  /** Lists the source's topics whose contents are not copied. It asks the source only if no run has yet. */
  async listUncopied(source: Client, link: LinkImage): Promise<string[]> {
    const names = this.#confirmed.size > 0 ? this.#confirmed : await listSourceTopics(source, link)
    const linked = new Set(listTopics(this.#context, link.name).map(({ name }) => name))
    const isSynced = (name: string) => link.syncsSchemas && /^(schemas|keys)$/.test(findStateNamed(name)?.part ?? '')
    return [...names.keys()].filter((name) => !linked.has(name) && !isSynced(name))
  }

  async #failLost(source: Client, link: LinkImage, suspects: readonly LinkedTopic[]): Promise<string[]> {
    const before = this.#lost
    const lost = suspects.length === 0 ? [] : await findLostTopics(source, link, suspects)
    this.#lost = new Set(lost.map(({ topicId }) => topicId))
    const steps = lost.filter(({ topicId }) => before.has(topicId)).map((step) => ({ ...step, state: 'failed' }))
    if (steps.length > 0) await stepTopics(this.#context, { name: link.name, steps })
    return suspects.map(({ name }) => describeMissing(name))
  }

  async #follow(source: Client, link: LinkImage, topics: readonly SourceTopic[]): Promise<string[]> {
    const described = await source.admin.configs.describe(topics.map(({ name }) => ({ type: 'topic', name: name! })))
    const { topicsByName, configs } = this.#context.metadata.image
    const problems: string[] = []
    const batches: LinkChange['sourceTopics'][] = []
    let recordCount = Number.POSITIVE_INFINITY
    described.forEach((result, index) => {
      const { name } = result.resource
      if (result.error !== undefined) {
        problems.push(`the settings of topic ${name} cannot be read on the source: ${result.error.message}`)
        return
      }
      assert(topics[index]?.name === name, 'a copy would get the id and the partitions of another topic')
      const { topicId: sourceTopicId, partitions } = topics[index]!
      const ownCount = topicsByName.get(name)?.partitions.length ?? 0
      const own = ownCount === 0 ? undefined : (configs.get(configKey(ConfigResourceType.TOPIC, name)) ?? new Map())
      const { changes, skipped } = compareSettings(this.#context.config(), result.settings, own)
      for (const setting of skipped) this.skippedSettings.add(setting)
      const partitionCount = Math.min(partitions.length, ownCount + RECORDS_PER_CHANGE)
      if (partitionCount < partitions.length) problems.push(`topic ${name} does not have all its partitions yet`)
      const added = Math.max(0, partitionCount - ownCount) + changes.length
      if (added === 0) return
      if (recordCount + added > RECORDS_PER_CHANGE) {
        batches.push([])
        recordCount = 0
      }
      recordCount += added
      // A partition that is being reassigned has more replicas than its topic's replication factor.
      const replicationFactor = partitions.reduce((least, each) => Math.min(least, each.replicaNodes.length), 0x7fff)
      batches.at(-1)!.push({ name, sourceTopicId, partitionCount, replicationFactor, configs: changes })
    })
    for (const sourceTopics of batches) {
      pushAll(problems, await changeLink(this.#context, { action: 'topics', name: link.name, sourceTopics }))
    }
    return problems
  }
}

/** Returns the reason why a link cannot start to copy a topic, if there is one. */
export function findObstacle(
  context: LinkContext,
  name: string,
  listed: ReadonlyMap<string, SourceTopic>,
): string | undefined {
  if (!listed.has(name)) return describeMissing(name)
  const { image } = context.metadata
  const existing = image.topicsByName.get(name)
  if (existing === undefined) return undefined
  const owner = linkStateOf(image).topics.get(existing.id)?.link
  if (owner !== undefined) return `topic ${name} belongs to link ${owner}. Leave it out of this link`
  return `topic ${name} already exists in this cluster. Delete it here, or leave it out of the link, as with --exclude-pattern`
}

function describeMissing(name: string): string {
  return `topic ${name} is not on the source, or the link's user may not describe it`
}

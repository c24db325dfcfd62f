import type { TopicPartition } from '@ottla/client'
import { ConnectError } from '@ottla/connect'
import type { Flow } from '../flow.ts'
import type { NameFilter } from '../name-filter.ts'
import type { SourceConfig } from '../settings.ts'
import { wantedConfigs } from './config-sync.ts'
import { partitionCounts, replicatedTopics } from './replicated-topics.ts'

/** Keeps each request far below the controller's limit of 10,000 metadata records per request. */
const TOPICS_PER_REQUEST = 20

/**
 * Creates the topics and partitions that the target lacks, and returns the source partitions that now have a remote
 * partition. A topic that the target rejects is omitted, because its records would block the other topics of the same
 * task.
 */
export async function prepareRemoteTopics(flow: Flow<SourceConfig>, retrySoon: () => void): Promise<TopicPartition[]> {
  const [all, remote] = await Promise.all([partitionCounts(flow, 'source'), partitionCounts(flow, 'target')])
  const isReplicated = replicatedTopics(flow)
  await warnOfHiddenTopics(flow, [...remote.keys()], (topic) => !all.has(topic) && isReplicated(topic))
  const wanted = new Map([...all].filter(([topic]) => isReplicated(topic)))
  // A cycle grows only through new topics. An existing copy may be that of a local topic with the alias in its name.
  for (const topic of wanted.keys()) {
    const copy = flow.policy.remoteTopic(topic)
    if (!flow.policy.hasReturned(topic) || remote.has(copy)) continue
    wanted.delete(topic)
    flow.logger.warn(
      { topic, copy },
      'a topic with the source alias in its name is not replicated; if it is not part of a cycle, create its copy',
    )
  }
  const target = new RemoteTopics(flow, wanted, remote)
  const names = [...wanted.keys()]
  for (let start = 0; start < names.length; start += TOPICS_PER_REQUEST) {
    await target.prepare(names.slice(start, start + TOPICS_PER_REQUEST))
  }
  const partitions = [...wanted].flatMap(([topic, count]) =>
    Array.from({ length: Math.min(count, target.countOf(topic)) }, (_, partition) => ({ topic, partition })),
  )
  const [problem] = target.problems
  if (problem !== undefined && partitions.length === 0) throw new ConnectError(problem)
  if (problem !== undefined) retrySoon()
  return partitions
}

/** The source lists only the topics that the user may describe. Others are known from the config and from their copies. */
async function warnOfHiddenTopics(flow: Flow<SourceConfig>, copies: string[], isMissing: NameFilter): Promise<void> {
  const prefix = flow.policy.remoteTopic('')
  const named = flow.config.topics.filter((pattern) => /^[\w.-]+$/.test(pattern))
  // Without a prefix, a copy looks like one of the target's own topics.
  const copied = copies.flatMap((copy) => (prefix !== '' && copy.startsWith(prefix) ? copy.slice(prefix.length) : []))
  const missing = [...new Set([...named, ...copied])].filter(isMissing)
  if (missing.length === 0) return
  const topics = (await flow.client('source').admin.topics.describe(missing))
    .filter(({ error }) => error?.errorName === 'TOPIC_AUTHORIZATION_FAILED')
    .map(({ topic }) => topic)
  if (topics.length > 0)
    flow.logger.warn(
      { topics },
      "topics are not replicated, because the source's user needs Read and DescribeConfigs on them",
    )
}

class RemoteTopics {
  readonly problems: string[] = []
  readonly #flow: Flow<SourceConfig>
  /** Partition counts, keyed by source topic name. */
  readonly #wanted: ReadonlyMap<string, number>
  /** Partition counts, keyed by remote topic name. */
  readonly #present: Map<string, number>

  constructor(flow: Flow<SourceConfig>, wanted: ReadonlyMap<string, number>, present: Map<string, number>) {
    this.#flow = flow
    this.#wanted = wanted
    this.#present = present
  }

  countOf(topic: string): number {
    return this.#present.get(this.#flow.policy.remoteTopic(topic)) ?? 0
  }

  async prepare(topics: readonly string[]): Promise<void> {
    const short = topics.filter((topic) => this.countOf(topic) < this.#wanted.get(topic)!)
    const existing = short.filter((topic) => this.countOf(topic) > 0)
    await this.#create(short.filter((topic) => this.countOf(topic) === 0))
    await this.#grow(existing)
  }

  async #create(topics: readonly string[]): Promise<void> {
    if (topics.length === 0) return
    const { config, policy } = this.#flow
    const { found, errors } = await wantedConfigs(this.#flow, topics)
    for (const [topic, error] of errors) this.#note(topic, 'its configs cannot be read', error)
    const replicationFactor = config['replication.factor']
    const sources = [...found.keys()]
    const outcomes = await this.#flow.client('target').admin.topics.create(
      [...found].map(([topic, configs]) => ({
        name: policy.remoteTopic(topic),
        partitions: this.#wanted.get(topic)!,
        replicationFactor,
        configs: Object.fromEntries([...configs].filter((entry): entry is [string, string] => entry[1] !== null)),
      })),
    )
    for (const [index, { error }] of outcomes.entries())
      this.#note(sources[index]!, `its copy cannot be created with replication.factor=${replicationFactor}`, error)
  }

  async #grow(topics: readonly string[]): Promise<void> {
    if (topics.length === 0) return
    const counts = topics.map((topic) => ({
      topic: this.#flow.policy.remoteTopic(topic),
      count: this.#wanted.get(topic)!,
    }))
    const outcomes = await this.#flow.client('target').admin.topics.createPartitions(counts)
    for (const [index, { error }] of outcomes.entries())
      this.#note(topics[index]!, 'its copy cannot get more partitions', error)
  }

  #note(topic: string, problem: string, error: Error | undefined): void {
    const { logger, policy } = this.#flow
    if (error === undefined) {
      const partitions = this.#wanted.get(topic)!
      this.#present.set(policy.remoteTopic(topic), partitions)
      logger.info({ topic, copy: policy.remoteTopic(topic), partitions }, 'prepared the copy of a topic')
      return
    }
    const reason = `${problem}: ${error.message}`
    this.problems.push(`the topic ${topic} is not replicated, because ${reason}`)
    logger.error({ topic, reason }, 'partitions of a topic are not replicated; retrying')
  }
}

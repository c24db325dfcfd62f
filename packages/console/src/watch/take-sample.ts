import type { Client } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { serviceTopicNamed } from '@ottla/client/service-topics'
import { checkControllers, checkStorage, findUnreachable, isOutage, sumTiering } from '@ottla/operations'
import { type Clock, inTurns } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { addLagSeconds, commitRate, committedGroups, groupOf } from './group-samples.ts'
import { inSlices } from './in-slices.ts'
import { RateMeter } from './rate-meter.ts'
import type { RecordAges } from './record-ages.ts'
import {
  type BrokerSample,
  distance,
  type GroupSample,
  hasController,
  type PartitionSample,
  type Sample,
  sumOf,
  type TopicSample,
} from './sample.ts'

type Topics = ReadonlyMap<string, TopicSample>
type Unreachable = ReadonlyMap<number, KafkaError>

const NO_CONTROLLER = 'No active controller responds, so the leaders and in-sync replicas that are shown may be stale.'
const WRITE_WINDOW_MS = 15_000
/** This is longer than the 30 seconds after which Streams commits by default. */
const COMMIT_WINDOW_MS = 35_000

/**
 * Takes a snapshot of the cluster's brokers, topics and groups, yielding regularly to the event loop. The
 * measurement of rates continues from the previous snapshot, `before`.
 */
export async function takeSample(client: Client, ages: RecordAges, before: Sample | undefined): Promise<Sample> {
  const { clock } = client
  const gaps: string[] = []
  const orGap = <T>(what: string, asking: Promise<T[]>) =>
    asking.catch((error: unknown): T[] => {
      if (!(error instanceof KafkaError || error instanceof ConnectionError)) throw error
      gaps.push(`${what} could not be read: ${error.message}`)
      return []
    })
  const [cluster, topics] = await Promise.all([describeCluster(client), listTopics(client, before)])
  const unfenced = cluster.brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id)
  const unreachable = await findUnreachable(client, unfenced)
  const alive = unfenced.filter((id) => !unreachable.has(id))
  let hasAllGroups = true
  const [committed, controllers, { brokers, tiering, storage }] = await Promise.all([
    // Fetch committed offsets before end offsets, so that no lag is negative.
    orGap('Groups', committedGroups(client, topics, unreachable, gaps)).then(async (groups) => {
      hasAllGroups = gaps.length === 0
      await addOffsets(client, topics, unreachable, gaps)
      return groups
    }),
    checkControllers(client, alive),
    withDirectories(client, cluster.brokers, alive, unreachable),
  ])
  if (!hasController({ findings: controllers })) gaps.unshift(NO_CONTROLLER)
  const atMs = clock.now()
  const groups = new Map<string, GroupSample>()
  await addSizes(clock, topics, brokers)
  for (const [name, sums] of tiering) {
    const topic = topics.get(name)
    if (topic !== undefined) topic.tiering = sums
  }
  await inTurns(clock, topics.values(), (topic) => addTotals(topic, before?.topics.get(topic.name), atMs))
  await inTurns(clock, committed, (listed) => {
    const earlier = before?.groups.get(listed.groupId)
    const group = groupOf(listed, topics, earlier?.meter ?? new RateMeter(COMMIT_WINDOW_MS))
    group.rate = commitRate(group, earlier, atMs)
    groups.set(group.id, group)
  })
  if (!hasAllGroups) for (const topic of topics.values()) topic.isLagPartial = true
  await addLagSeconds([...groups.values()], { clock, topics, ages, atMs })
  return {
    atMs,
    clusterId: cluster.clusterId,
    brokers,
    topics,
    groups,
    hasAllGroups,
    gaps,
    findings: [...controllers, ...storage],
  }
}

function describeCluster({ admin }: Client) {
  // Only brokers of Kafka 4.1 and later can list fenced brokers.
  return admin.cluster.describe({ includeFencedBrokers: true }).catch((error: unknown) => {
    if (isOutage(error)) throw error
    return admin.cluster.describe()
  })
}

async function listTopics(client: Client, before: Sample | undefined): Promise<Topics> {
  const topics = new Map<string, TopicSample>()
  await inTurns(client.clock, await client.admin.topics.list(), ({ name, isInternal, partitions: known }) => {
    // Avoid spread: in Node 20, each spread copy that later gains fields gets its own hidden class, which slows reads.
    const partitions = known.map((one): PartitionSample => Object.assign({}, one))
    topics.set(name, {
      name,
      isInternal: isInternal || serviceTopicNamed(name) !== undefined,
      partitions,
      groups: [],
      records: 0,
      areRecordsPartial: false,
      bytes: undefined,
      tiering: undefined,
      rate: undefined,
      meter: before?.topics.get(name)?.meter ?? new RateMeter(WRITE_WINDOW_MS),
      lag: 0,
      isLagPartial: false,
    })
  })
  return topics
}

async function withDirectories(
  client: Client,
  brokers: readonly Omit<BrokerSample, 'directories'>[],
  alive: readonly number[],
  unreachable: Unreachable,
) {
  const outcomes = await client.admin.logDirs.describe(alive)
  const described = outcomes.flatMap((one) => (one.error ? [] : [one]))
  const found = new Map(described.map(({ brokerId, directories }) => [brokerId, directories]))
  return {
    brokers: brokers
      .map((broker): BrokerSample => ({ ...broker, directories: found.get(broker.id) ?? [] }))
      .sort((a, b) => a.id - b.id),
    tiering: sumTiering(described.flatMap(({ tiering = [] }) => tiering)),
    storage: checkStorage([...outcomes, ...Array.from(unreachable, ([brokerId, error]) => ({ brokerId, error }))]),
  }
}

async function addOffsets(client: Client, topics: Topics, unreachable: Unreachable, gaps: string[]): Promise<void> {
  const led = [...topics.values()].flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0 && !unreachable.has(leader)).map((sample) => ({ topic, sample })),
  )
  const add = async (at: 'earliest' | 'latest', field: 'start' | 'end') => {
    const wanted = led.map(({ topic, sample }) => ({ topic, partition: sample.partition, at }))
    const answers = await inSlices(wanted, (slice) => client.admin.partitions.offsets(slice))
    for (const [index, found] of answers.entries()) {
      if (found.error === undefined) led[index]!.sample[field] = found.offset
    }
  }
  await Promise.all([add('earliest', 'start'), add('latest', 'end')])
  const count = sumOf(topics.values(), ({ partitions }) => sumOf(partitions, ({ end }) => Number(end === undefined)))
  if (count > 0) gaps.push(`Record counts and lag leave out partitions whose offsets could not be read (${count}).`)
}

async function addSizes(clock: Clock, topics: Topics, brokers: readonly BrokerSample[]): Promise<void> {
  for (const { id, directories } of brokers) {
    for (const { replicas } of directories) {
      await inTurns(clock, replicas, ({ topic, partition, sizeBytes, isFuture }) => {
        const sample = topics.get(topic)?.partitions[partition]
        if (sample?.leader === id && !isFuture) sample.bytes = sizeBytes
      })
    }
  }
}

function addTotals(topic: TopicSample, before: TopicSample | undefined, atMs: number): void {
  const { partitions } = topic
  topic.records = sumOf(partitions, ({ start, end }) => distance(start, end))
  topic.areRecordsPartial = partitions.some(({ start, end }) => start === undefined || end === undefined)
  if (partitions.some(({ bytes }) => bytes !== undefined)) topic.bytes = sumOf(partitions, ({ bytes }) => bytes)
  const written = sumOf(partitions, ({ partition, end }) => distance(before?.partitions[partition]?.end, end))
  // Records that arrive while an end offset is unknown are never counted.
  const known = ({ partitions }: TopicSample) => sumOf(partitions, ({ end }) => Number(end !== undefined))
  const isComparable = before !== undefined && known(topic) > 0 && known(before) === known(topic)
  topic.rate = topic.meter.add(atMs, isComparable ? written : undefined)
}

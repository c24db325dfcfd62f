import { type Client, type GroupListing, isRetriableError, type TopicPartition } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { serviceTopicNamed } from '@ottla/client/service-topics'
import {
  checkControllers,
  checkStorage,
  findUnreachable,
  isOutage,
  listAtCoordinators,
  sumTiering,
} from '@ottla/operations'
import { type Clock, inTurns, nextTurn } from '@ottla/platform'
import { consumerLag, KafkaError } from '@ottla/protocol'
import { RateMeter } from './rate-meter.ts'
import type { RecordAges } from './record-ages.ts'
import {
  type BrokerSample,
  type GroupSample,
  hasController,
  largestOf,
  type PartitionSample,
  type Position,
  type Sample,
  sumOf,
  type TopicSample,
} from './sample.ts'

type Topics = ReadonlyMap<string, TopicSample>
type Unreachable = ReadonlyMap<number, KafkaError>

interface CommittedGroup extends GroupListing {
  readonly offsets: readonly (TopicPartition & { readonly offset: number; readonly lag?: number | undefined })[]
}

/**
 * The maximum number of groups or partitions per request. Larger requests would block the event loops of the console
 * and the broker.
 */
const AT_ONCE = 1_000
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

/**
 * Calls `ask` for the items in batches of `AT_ONCE`. After a retriable error, all remaining items go in one batch, so
 * that the console waits for an unreachable broker at most twice.
 */
async function inSlices<Item, Answer extends { readonly error: KafkaError | undefined }>(
  items: readonly Item[],
  ask: (slice: readonly Item[]) => Promise<Answer[]>,
): Promise<Answer[]> {
  let answers: Answer[] = []
  for (let count = AT_ONCE; answers.length < items.length; ) {
    const added = await ask(items.slice(answers.length, answers.length + count))
    if (added.some(({ error }) => error !== undefined && isRetriableError(error))) count = items.length
    answers = answers.concat(added)
  }
  return answers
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
      bytes: undefined,
      tiering: undefined,
      rate: undefined,
      meter: before?.topics.get(name)?.meter ?? new RateMeter(WRITE_WINDOW_MS),
      lag: 0,
    })
  })
  return topics
}

async function committedGroups(
  { admin }: Client,
  topics: Topics,
  unreachable: Unreachable,
  gaps: string[],
): Promise<CommittedGroup[]> {
  const { groups } = admin
  const onGap = (what: string, error: Error) => gaps.push(`Could not read ${what}: ${error.message}.`)
  const list = (id: number) =>
    unreachable.has(id) ? Promise.reject(unreachable.get(id)) : groups.list({ brokerIds: [id] })
  const listed = await listAtCoordinators(admin, 'groups', list, onGap, topics)
  listed.sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
  const isShare = ({ type }: GroupListing) => type.toLowerCase() === 'share'
  const wanted = (chosen: readonly GroupListing[]) => chosen.map(({ groupId }) => ({ groupId }))
  const offsets = new Map<string, CommittedGroup['offsets']>()
  let failure: KafkaError | undefined
  const others = wanted(listed.filter((group) => !isShare(group)))
  for (const one of await inSlices(others, (slice) => groups.committedOf(slice))) {
    if (one.error === undefined) offsets.set(one.groupId, one.offsets)
    else failure = one.error
  }
  for (const one of await groups.share.offsets(wanted(listed.filter(isShare)))) {
    if (one.error !== undefined) failure = one.error
    const found = one.error === undefined ? one.offsets.filter((place) => place.error === undefined) : []
    offsets.set(
      one.groupId,
      found.map(({ topic, partition, startOffset, lag }) => ({ topic, partition, offset: startOffset, lag })),
    )
  }
  if (failure !== undefined) gaps.push(`The offsets of some groups could not be read: ${failure.message}`)
  return listed.map((group) => Object.assign(group, { offsets: offsets.get(group.groupId) ?? [] }))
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
  if (partitions.some(({ bytes }) => bytes !== undefined)) topic.bytes = sumOf(partitions, ({ bytes }) => bytes)
  const written = sumOf(partitions, ({ partition, end }) => distance(before?.partitions[partition]?.end, end))
  // Records that arrive while an end offset is unknown are never counted.
  const known = ({ partitions }: TopicSample) => sumOf(partitions, ({ end }) => Number(end !== undefined))
  const isComparable = before !== undefined && known(topic) > 0 && known(before) === known(topic)
  topic.rate = topic.meter.add(atMs, isComparable ? written : undefined)
}

function distance(from: number | undefined, to: number | undefined): number {
  return from === undefined || to === undefined ? 0 : Math.max(0, to - from)
}

function groupOf(
  { groupId: id, type, protocolType, state, offsets }: CommittedGroup,
  topics: Topics,
  meter: RateMeter,
): GroupSample {
  const positions: Position[] = []
  const lags = new Map<TopicSample, number>()
  for (const { topic, partition, offset, lag: told } of offsets) {
    const read = topics.get(topic)
    if (read === undefined || offset < 0) continue
    const { start = 0, end } = read.partitions[partition] ?? {}
    const lag = told ?? consumerLag(offset, end ?? 0, start)
    positions.push({ topic, partition, offset, end, lag, lagSeconds: 0 })
    lags.set(read, (lags.get(read) ?? 0) + lag)
  }
  for (const [topic, lag] of lags) {
    topic.groups.push(id)
    topic.lag = Math.max(topic.lag, lag)
  }
  const lag = sumOf(lags.values(), (one) => one)
  return { id, type, protocolType, state, positions, lag, lagSeconds: 0, rate: undefined, meter }
}

async function addLagSeconds(
  groups: readonly GroupSample[],
  { clock, topics, ages, atMs }: { clock: Clock; topics: Topics; ages: RecordAges; atMs: number },
): Promise<void> {
  const positions = groups.flatMap((group) => group.positions)
  const ends = positions.flatMap(({ topic, partition, end }) =>
    end === undefined ? [] : [{ topic, partition, offset: end }],
  )
  await nextTurn(clock)
  ages.noteEnds(atMs, ends)
  await nextTurn(clock)
  const behind = positions.filter(({ lag }) => lag > 0).sort((a, b) => b.lag - a.lag)
  const places = behind.map(({ topic, partition, offset }) => {
    return { topic, partition, offset: Math.max(offset, topics.get(topic)?.partitions[partition]?.start ?? 0) }
  })
  await ages.prepare(places)
  behind.forEach((position, index) => {
    position.lagSeconds = Math.max(0, Math.round((atMs - (ages.arrivalMs(places[index]!) ?? atMs)) / 1000))
  })
  for (const group of groups) group.lagSeconds = largestOf(group.positions, ({ lagSeconds }) => lagSeconds)
}

function commitRate({ positions, lag, meter }: GroupSample, before: GroupSample | undefined, atMs: number) {
  // A group has no positions before its first commit, and while its coordinator is unavailable.
  if (!before?.positions.length || positions.length === 0) return meter.add(atMs, undefined)
  const offsets = new Map(before.positions.map(({ topic, partition, offset }) => [`${topic}/${partition}`, offset]))
  const committed = sumOf(positions, (one) => distance(offsets.get(`${one.topic}/${one.partition}`), one.offset))
  const rate = meter.add(atMs, committed)
  // A rate of 0 with lag is the sign of a stuck group, but this one may only commit rarely.
  return rate === 0 && lag > 0 && !meter.isFull ? undefined : rate
}

import { type Client, isRetriableError, type WantedPlace } from '@ottla/client'
import { comparePartitions, groupByTopic } from '@ottla/operations'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { InputError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { localDateFormat } from '../load/date-text.ts'
import { failureText, flagTool, warn } from '../runner/flag-tool.ts'
import { namePattern } from '../runner/name-pattern.ts'
import { ACCESS_FLAGS, fileSettings, serversOf, withToolClient } from '../runner/tool-client.ts'
import { untilSignal } from '../runner/tool-settings.ts'
import { type ReplicaAnswer, ReplicaComparison } from './replica-comparison.ts'

export interface Verification {
  readonly topics: RegExp
  readonly at: WantedPlace['at']
  readonly fetchBytes: number
  readonly maxWaitMs: number
  readonly reportIntervalMs: number
  readonly stop: AbortSignal
  readonly onLine: (line: string) => void
  readonly onProblem: (text: string) => void
}

/** The responses to one round of fetches, with one fetch per broker. */
interface Round {
  readonly answers: ReadonlyMap<ReplicaComparison, Map<number, ReplicaAnswer>>
  readonly outOfRange: Set<ReplicaComparison>
}

/** The last Fetch version that identifies topics by name. */
const FETCH_VERSION = 12
/** Kafka's debugging replica id, which followers also serve. */
const DEBUGGING_REPLICA_ID = -2
const RESPONSE_BYTES = 32 * 1024 * 1024
const IDLE_MS = 100

export const main = flagTool({
  about:
    'Verify that all replicas of each partition have the same batches, and report the largest lag. Runs until stopped.',
  flags: {
    'broker-list <host:port>': ACCESS_FLAGS['bootstrap-server <host:port>'],
    'command-config <file>': ACCESS_FLAGS['command-config <file>'],
    'topics-include <regex>': 'only topics that match',
    'time <time>': 'where to start: milliseconds since the epoch, -2 for earliest, or -1 for latest (the default)',
    'fetch-size <bytes>': 'the bytes to fetch per partition; defaults to 1048576',
    'max-wait-ms <ms>': 'how long a fetch waits for records; 1000 by default',
    'report-interval-ms <ms>': 'how often to print the largest lag; 30000 by default',
  },
  async run(flags) {
    const access = { servers: serversOf(flags, 'broker-list'), settings: fileSettings(flags.text('command-config')) }
    const time = flags.integer('time') ?? -1
    if (time < -2) throw new InputError(`--time: ${time} is not -2, -1 or a time`)
    const dateFormat = localDateFormat('yyyy-MM-dd HH:mm:ss,SSS')
    const options = {
      topics: namePattern(flags.text('topics-include') ?? '.*'),
      at: time === -1 ? 'latest' : time === -2 ? 'earliest' : time,
      fetchBytes: flags.integer('fetch-size') ?? 1_048_576,
      maxWaitMs: flags.integer('max-wait-ms') ?? 1_000,
      reportIntervalMs: flags.integer('report-interval-ms') ?? 30_000,
      onLine: (line: string) => print(`${dateFormat.format(Date.now())}: ${line}`),
      onProblem: warn,
    } as const
    await untilSignal((stop) =>
      withToolClient({ ...access, stop }, (client) => verifyReplicas(client, { ...options, stop })),
    )
  },
})

/**
 * Fetches from all replicas in lockstep and compares them until `stop`. A retriable problem is reported once per report
 * interval.
 */
export async function verifyReplicas(client: Client, options: Verification): Promise<void> {
  const { stop, onLine, onProblem } = options
  const { clock } = client
  const all = await comparisonsOf(client, options)
  const brokerIds = [...new Set(all.flatMap(({ replicas }) => replicas))]
  const told = new Set<string>()
  const reportOnce = (text: string) => {
    if (!told.has(text)) onProblem(text)
    told.add(text)
  }
  let reportedMs = clock.monotonicMs()
  onLine('verification process is started')
  for (let round = 0; !stop.aborted; round += 1) {
    // Rotate the order of the partitions in each fetch, so that every partition makes progress. Only the first
    // partition in a response may exceed the fetch size.
    const inTurn = [...all.slice(round % all.length), ...all.slice(0, round % all.length)]
    const answers = new Map(all.map((one) => [one, new Map<number, ReplicaAnswer>()]))
    const outOfRange = new Set<ReplicaComparison>()
    await Promise.all(
      brokerIds.map((id) => fetchFrom(client, id, inTurn, { ...options, answers, outOfRange, onProblem: reportOnce })),
    )
    let hasMoved = false
    for (const [one, ofReplicas] of answers) {
      const before = one.offset
      for (const line of one.compare(ofReplicas)) onLine(line)
      hasMoved ||= one.offset > before
    }
    if (outOfRange.size > 0) await skipDeleted(client, [...outOfRange], reportOnce)
    if (clock.monotonicMs() - reportedMs >= options.reportIntervalMs) {
      const worst = all.reduce((found, one) => (one.lag > found.lag ? one : found))
      onLine(`max lag is ${worst.lag} for partition ${worst} at offset ${worst.offset} among ${all.length} partitions`)
      reportedMs = clock.monotonicMs()
      told.clear()
    }
    if (!hasMoved) await clock.sleep(IDLE_MS)
  }
}

/** Advances past records that retention deleted before they were compared. */
async function skipDeleted({ admin }: Client, behind: readonly ReplicaComparison[], onProblem: (text: string) => void) {
  const starts = await admin.partitions.offsets(
    behind.map(({ topic, partition }) => ({ topic, partition, at: 'earliest' })),
  )
  for (const [index, start] of starts.entries()) {
    const one = behind[index]!
    if (start.error === undefined) one.offset = Math.max(one.offset, start.offset)
    else onProblem(`the start of ${one} is not known: ${failureText(start.error)}`)
  }
}

async function comparisonsOf({ admin }: Client, { topics, at }: Verification): Promise<ReplicaComparison[]> {
  const partitions = (await admin.topics.list())
    .filter(({ name }) => topics.test(name))
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partition, replicas }) => ({ topic: name, partition, replicas })),
    )
    .sort(comparePartitions)
  if (partitions.length === 0) throw new InputError('no topic matches --topics-include')
  const ends = await admin.partitions.offsetsAt(partitions, 'latest')
  const starts = await admin.partitions.offsetsAt(partitions, at)
  return partitions.map((one, index) => {
    const offset = starts[index]! < 0 ? ends[index]! : starts[index]!
    return new ReplicaComparison({ ...one, offset })
  })
}

async function fetchFrom(
  client: Client,
  brokerId: number,
  all: readonly ReplicaComparison[],
  options: Verification & Round,
): Promise<void> {
  const { answers, fetchBytes: partitionMaxBytes, maxWaitMs, onProblem } = options
  const own = new Map(all.filter(({ replicas }) => replicas.includes(brokerId)).map((one) => [`${one}`, one]))
  const topics = [...groupByTopic(own.values())].map(([topic, ones]) => ({
    topic,
    partitions: ones.map(({ partition, offset }) => ({ partition, fetchOffset: offset, partitionMaxBytes })),
  }))
  try {
    // Refreshes the metadata if the broker is missing from it, which happens if the broker was down when the tool
    // started.
    if (!client.metadata.brokers.has(brokerId)) await client.cluster.refresh({ topics: [] })
    const connection = await client.cluster.connection(brokerId, 'fetch:verification')
    const request = { replicaId: DEBUGGING_REPLICA_ID, maxWaitMs, minBytes: 1, maxBytes: RESPONSE_BYTES, topics }
    const { errorCode, responses } = await connection.send(fetchApi, request, { versionMax: FETCH_VERSION })
    const failure = KafkaError.fromCode(errorCode)
    if (failure !== undefined) throw failure
    for (const { topic, partitions } of responses) {
      for (const answer of partitions) {
        const one = own.get(`${topic}-${answer.partitionIndex}`)!
        const error = KafkaError.fromCode(answer.errorCode, `${one} at offset ${one.offset}`)
        if (error === undefined) answers.get(one)!.set(brokerId, answer)
        else if (answer.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) throw error
        else onProblem(`replica ${brokerId} cannot be read: ${failureText(error)}`)
        if (answer.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) options.outOfRange.add(one)
      }
    }
  } catch (error) {
    if (!isRetriableError(error)) throw error
    onProblem(`broker ${brokerId} cannot be read: ${failureText(error)}`)
  }
}

import { setTimeout as delay } from 'node:timers/promises'
import { connect, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import {
  apiVersionsApi,
  findCoordinatorApi,
  listGroupsApi,
  listOffsetsApi,
  offsetCommitApi,
  produceApi,
} from '@ottla/protocol/messages'
import type { BrokerProcess, BrokerTarget } from '@ottla/rig'
import { runConsumeLoad } from '../load/consume-load.ts'
import { Pipeline, throwIfFailed, untilServed } from '../load/pipeline.ts'
import { runProduceLoad } from '../load/produce-load.ts'
import { buildBatches } from '../load/workload.ts'
import type { Meter } from './meter.ts'

const PARTITIONS_PER_TOPIC = 1_000
const TOGETHER = 100
const MESSAGE_BYTES_TOTAL = 500_000_000
const LATEST = -1
const RETRY_MS = 20

export async function manyPartitions(meter: Meter, count: number): Promise<void> {
  const { broker } = meter
  const topics = await writePartitions(meter, count)
  await meter.idle()
  for (const ending of ['stop', 'kill'] as const) {
    await meter.restart(ending, () => untilLed(broker, topics, PARTITIONS_PER_TOPIC))
  }
}

/** Measures the creation of `count` partitions and the first record in each, and returns the topics. */
export async function writePartitions(meter: Meter, count: number): Promise<string[]> {
  const { broker } = meter
  const topics = numbers(Math.ceil(count / PARTITIONS_PER_TOPIC)).map((number) => `topic-${number}`)
  const [batch] = await buildBatches({ name: '', recordBytes: 100, compression: 'none' }, 0, 1)
  const partitionData = numbers(PARTITIONS_PER_TOPIC).map((index) => ({ index, records: batch!.bytes }))
  await meter.step('create', () => createTopics(broker, topics, PARTITIONS_PER_TOPIC))
  await meter.step('a first record in each', () =>
    withPipeline(broker, async (pipeline) => {
      for (const name of topics) {
        const request = { acks: 1, timeoutMs: 600_000, topicData: [{ name, partitionData }] }
        const { responses } = await pipeline.ask(produceApi, 7, request)
        for (const { errorCode } of responses[0]!.partitionResponses) throwIfFailed(errorCode, name)
      }
    }),
  )
  return topics
}

export async function manyConnections(meter: Meter, count: number): Promise<void> {
  const pipelines: Pipeline[] = []
  const greet = (pipeline: Pipeline) => pipeline.ask(apiVersionsApi, 0, {})
  const open = async () => {
    const pipeline = await Pipeline.open(meter.broker)
    pipelines.push(pipeline)
    await greet(pipeline)
  }
  try {
    await meter.step('open', () => inGroups(count, open))
    await meter.step('a request on each', () => Promise.all(pipelines.map(greet)))
    await meter.idle()
  } finally {
    for (const pipeline of pipelines) pipeline.close()
  }
}

/** Measures groups that have one committed offset each and no members. */
export async function manyGroups(meter: Meter, count: number): Promise<void> {
  const { broker } = meter
  await createTopics(broker, ['read'], 1)
  const topics = [{ name: 'read', partitions: [{ partitionIndex: 0, committedOffset: 0 }] }]
  const listAll = (pipeline: Pipeline) =>
    until(async () => (await pipeline.ask(listGroupsApi, 4, {})).groups.length === count, `${count} groups are listed`)
  await withPipeline(broker, async (pipeline) => {
    const find = () => pipeline.ask(findCoordinatorApi, 3, { key: 'group', keyType: 0 })
    await untilServed(find, ({ errorCode }) => errorCode)
    const commit = (number: number) =>
      untilServed(
        () => pipeline.ask(offsetCommitApi, 8, { groupId: `group-${number}`, generationIdOrMemberEpoch: -1, topics }),
        (answer) => answer.topics[0]!.partitions[0]!.errorCode,
      )
    await meter.step('a commit of each', () => inGroups(count, commit))
    await meter.step('list', () => listAll(pipeline))
  })
  await meter.idle()
  await meter.restart('stop', () => withPipeline(broker, listAll))
}

/** Measures a fixed amount of data in records of the given size. */
export async function messagesOf(meter: Meter, recordBytes: number): Promise<void> {
  const { broker } = meter
  const place = { topic: 'messages', partitions: 1, connections: 1 }
  await createTopics(broker, [place.topic], 1)
  const batches = await buildBatches({ name: '', recordBytes, compression: 'none' }, 65_536, 1)
  const load = { ...place, batches, inFlight: 2, acks: 1, bytes: MESSAGE_BYTES_TOTAL, isIdempotent: false }
  let records = 0
  await meter.step('500 MB in', async () => {
    records = (await runProduceLoad(broker, load)).records
  })
  await meter.step('500 MB out', () =>
    runConsumeLoad(broker, { ...place, endOffsets: [records], recordBytes, partitionBytesMax: 1_048_576 }),
  )
}

async function createTopics(broker: BrokerProcess, topics: readonly string[], partitions: number): Promise<void> {
  const client = await connect({ bootstrapServers: broker.bootstrap, requestTimeoutMs: 600_000 })
  try {
    for (const name of topics) succeeded(await client.admin.topics.create([{ name, partitions }]))
  } finally {
    await client.close()
  }
  await untilLed(broker, topics, partitions)
}

/** Waits until all partitions have leaders. Apache Kafka responds to CreateTopics before it has created the logs. */
export function untilLed(broker: BrokerTarget, topics: readonly string[], partitionCount: number): Promise<void> {
  const partitions = numbers(partitionCount).map((partitionIndex) => ({ partitionIndex, timestamp: LATEST }))
  const isLed = async (pipeline: Pipeline, name: string) => {
    const answer = await pipeline.ask(listOffsetsApi, 5, { replicaId: -1, topics: [{ name, partitions }] })
    const errors = answer.topics[0]!.partitions.flatMap(({ errorCode }) => KafkaError.fromCode(errorCode, name) ?? [])
    const lasting = errors.find(({ retriable }) => !retriable)
    if (lasting !== undefined) throw lasting
    return errors.length === 0
  }
  return withPipeline(broker, async (pipeline) => {
    for (const name of topics) await until(() => isLed(pipeline, name), `${name} is led`)
  })
}

export async function until(holds: () => Promise<boolean>, what: string): Promise<void> {
  const deadline = performance.now() + 600_000
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`waited ten minutes until ${what}`)
    await delay(RETRY_MS)
  }
}

async function withPipeline(broker: BrokerTarget, work: (pipeline: Pipeline) => Promise<void>): Promise<void> {
  const pipeline = await Pipeline.open(broker)
  try {
    await work(pipeline)
  } finally {
    pipeline.close()
  }
}

/** Runs `work` for each integer from 0 to `count - 1`, with a hundred calls at a time. */
export async function inGroups(count: number, work: (number: number) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < count; first += TOGETHER) {
    await Promise.all(numbers(Math.min(TOGETHER, count - first)).map((index) => work(first + index)))
  }
}

export function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index)
}

import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { listOffsetsApi } from '@ottla/protocol/messages'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { BrokerProcess, ottla } from '@ottla/rig'
import { LoadProducer } from '../load/load-producer.ts'
import { loadValue } from '../load/load-record.ts'
import { readPartition } from '../load/read-partition.ts'
import { withClient } from '../load/with-client.ts'

export const ROTTEN_TOPIC = 'rotten'
export const PARTITION_FOLDER = `${ROTTEN_TOPIC}-0`

/** A data directory left by a broker, with the contents of its partition. */
export interface LeftFolder {
  readonly how: 'stopped' | 'killed'
  readonly folder: string
  readonly content: PartitionContent
}

export interface PartitionContent {
  /** Record values by offset. */
  readonly values: ReadonlyMap<number, string>
  /** The results of timestamp lookups before the corruption. */
  readonly times: readonly TimeAnswer[]
}

export interface TimeAnswer {
  readonly timestamp: number
  readonly offset: number
}

const settings = {
  'log.segment.bytes': String(1024 * 1024),
  'log.index.interval.bytes': '1024',
  'log.retention.ms': '-1',
  // Write a metadata snapshot as early as possible.
  'metadata.log.max.record.bytes.between.snapshots': '200',
}
const TRANSACTIONAL_PRODUCER_ID = 900_001
/** The ListOffsets timestamp that requests the record with the largest timestamp. */
const YOUNGEST = -3
const RECORDS_MIN = 4_000
const TIME_SAMPLES = 100

/**
 * Runs a broker and returns copies of its directory after a clean shutdown and after a kill -9. `remove` deletes both.
 */
export async function leaveFolders(): Promise<{ folders: LeftFolder[]; remove: () => void }> {
  const root = mkdtempSync(join(tmpdir(), 'ottla-rot-'))
  const folder = join(root, 'broker')
  mkdirSync(folder)
  const broker = await launchOn(folder)
  const beganMs = Date.now()
  const samples = () =>
    Array.from({ length: TIME_SAMPLES }, (_, index) => {
      return Math.round(beganMs + ((Date.now() - beganMs) * index) / TIME_SAMPLES)
    })
  try {
    await withClient(broker.bootstrap, ({ admin }) =>
      admin.topics.create([{ name: ROTTEN_TOPIC, partitions: 1 }]).then(succeeded),
    )
    await write(broker, 'first')
    const end = (await look(broker, [])).values.size
    await broker.stop()
    appendAbortedTransaction(join(folder, 'data', PARTITION_FOLDER), end)
    // Force recovery, so that the broker indexes the batches appended by this test.
    rmSync(join(folder, 'data', '.kafka_cleanshutdown'))
    await broker.start()
    await write(broker, 'second')
    const stopped = await look(broker, samples())
    await broker.stop()
    cpSync(folder, join(root, 'stopped'), { recursive: true })
    await broker.start()
    await write(broker, 'third')
    const killed = await look(broker, samples())
    await broker.kill()
    cpSync(folder, join(root, 'killed'), { recursive: true })
    return {
      folders: [
        { how: 'stopped', folder: join(root, 'stopped'), content: stopped },
        { how: 'killed', folder: join(root, 'killed'), content: killed },
      ],
      remove: () => rmSync(root, { recursive: true }),
    }
  } finally {
    await broker.dispose()
  }
}

export function launchOn(folder: string): Promise<BrokerProcess> {
  return BrokerProcess.launch(ottla(), { folder, settings })
}

async function write({ bootstrap }: BrokerProcess, name: string): Promise<void> {
  const place = { bootstrap, topic: ROTTEN_TOPIC, partition: 0, acks: -1 } as const
  const producers = [
    new LoadProducer(`${name}-plain`, { ...place, isIdempotent: false, recordsMax: RECORDS_MIN / 2 }),
    new LoadProducer(`${name}-idempotent`, { ...place, isIdempotent: true, recordsMax: RECORDS_MIN / 2 }),
  ]
  for (const producer of producers) producer.start()
  await Promise.all(producers.map((producer) => producer.finished()))
}

function look({ bootstrap }: BrokerProcess, timestamps: readonly number[]): Promise<PartitionContent> {
  return withClient(bootstrap, async (client) => {
    const { records } = await readPartition(client, ROTTEN_TOPIC, 0, 0)
    const values = new Map(records.map(({ offset, value }) => [offset, value]))
    const times: TimeAnswer[] = []
    for (const timestamp of [...timestamps, YOUNGEST])
      times.push({ timestamp, offset: await offsetForTime(client, timestamp) })
    return { values, times }
  })
}

/** Returns the first offset whose timestamp is at least `timestamp`. */
export async function offsetForTime(client: Client, timestamp: number): Promise<number> {
  const connection = await client.leaderOf(ROTTEN_TOPIC, 0)
  const topics = [{ name: ROTTEN_TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }]
  const answer = await connection.send(listOffsetsApi, { replicaId: -1, topics })
  const { errorCode, offset } = answer.topics[0]!.partitions[0]!
  const error = KafkaError.fromCode(errorCode, `${ROTTEN_TOPIC}-0 at the time ${timestamp}`)
  if (error !== undefined) throw error
  return offset
}

/** Appends an aborted transaction directly to the segment file, without a coordinator. */
function appendAbortedTransaction(partition: string, baseOffset: number): void {
  const log = readdirSync(partition)
    .filter((name) => name.endsWith('.log'))
    .sort()
    .at(-1)!
  const producer = { producerId: TRANSACTIONAL_PRODUCER_ID, producerEpoch: 0 }
  const builder = new RecordBatchBuilder({
    ...producer,
    baseOffset,
    baseSequence: 0,
    isTransactional: true,
    partitionLeaderEpoch: 0,
  })
  const timestampMs = Date.now()
  for (let index = 0; index < 10; index += 1)
    builder.append(timestampMs, null, Buffer.from(loadValue('aborted', index)))
  const marker = endTransactionBatch({
    ...producer,
    baseOffset: baseOffset + 10,
    partitionLeaderEpoch: 0,
    timestampMs,
    result: 'ABORT',
    coordinatorEpoch: 0,
  })
  appendFileSync(join(partition, log), Buffer.concat([builder.buildSync(), marker]))
}

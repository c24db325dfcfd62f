import assert from 'node:assert/strict'
import { randomBytes, randomInt } from 'node:crypto'
import { type Client, succeeded } from '@ottla/client'
import { connectTo, PATIENCE_MS } from '../cluster/topic.ts'

/** One kind of work, which the soak test repeats with a pause. */
export interface Activity {
  readonly name: string
  readonly pauseMs: number
  run(round: number): Promise<unknown>
}

/** Not a default of the brokers: `__remote_log_metadata` keeps all its segments, and each holds a descriptor. */
const SEGMENTS = { 'segment.ms': '30000' }
const TIERED = { 'remote.storage.enable': 'true', 'local.retention.ms': '10000', 'retention.ms': '600000' }
const COMPACTED = { 'cleanup.policy': 'compact', 'delete.retention.ms': '60000', 'min.cleanable.dirty.ratio': '0.1' }

/** Creates the topics, and returns the activities. Groups, transactional ids and topics get a new name in each round. */
export async function prepareLoad(client: Client, bootstrap: string): Promise<[writes: Activity, ...Activity[]]> {
  const { admin } = client
  const create = async (name: string, configs: Record<string, string>) =>
    succeeded(
      await admin.topics.create([{ name, partitions: 3, replicationFactor: 3, configs: { ...SEGMENTS, ...configs } }]),
    )
  await create('clicks', TIERED)
  await create('accounts', COMPACTED)
  const withNewClient = (job: (visitor: Client, round: number) => Promise<void>) => async (round: number) => {
    const visitor = await connectTo(bootstrap, { clientId: `visitor-${round}`, requestTimeoutMs: 30_000 })
    await job(visitor, round).finally(() => visitor.close())
  }
  const readOldest = async (round: number) => {
    const partition = round % 3
    const { earliest, latest } = await admin.offsets('clicks', partition)
    // Start clear of the segments that retention is about to delete.
    let next = earliest + Math.floor((latest - earliest) / 3)
    const until = Math.min(latest, next + 3000)
    for await (const { offset } of client.read({ topic: 'clicks', partition, from: next, until })) {
      assert.equal(offset, next++)
    }
  }
  const replaceTopic = async (round: number) => {
    await create(`scratch-${round}`, round % 2 === 0 ? TIERED : COMPACTED)
    await client.produce(`scratch-${round}`, makeRecords(30))
    if (round >= 3) await admin.deleteTopics([`scratch-${round - 3}`])
  }
  return [
    { name: 'tiered writes', pauseMs: 2_000, run: () => client.produce('clicks', makeRecords(200)) },
    { name: 'reads of old records', pauseMs: 15_000, run: readOldest },
    { name: 'transactional producers', pauseMs: 10_000, run: withNewClient(transact) },
    { name: 'groups', pauseMs: 10_000, run: withNewClient(consumeInGroup) },
    { name: 'topics', pauseMs: 30_000, run: replaceTopic },
  ]
}

async function transact(client: Client, round: number): Promise<void> {
  const producer = client.producer({ transactionalId: `transfer-${round}` })
  for (const end of ['abort', 'commit'] as const) {
    await producer.begin()
    await producer.send('accounts', [...makeRecords(20), { key: `${randomInt(500)}`, value: null }])
    await producer[end]()
  }
  await producer.close()
}

async function consumeInGroup(client: Client, round: number): Promise<void> {
  const consumer = client.consumer({
    groupId: `report-${round}`,
    groupProtocol: round % 2 === 0 ? 'classic' : 'consumer',
    topics: ['clicks', 'accounts'],
    isolationLevel: 'read_committed',
    signal: AbortSignal.timeout(PATIENCE_MS),
  })
  let count = 0
  for await (const _ of consumer) if (++count === 200) break
  await consumer.close()
  assert.equal(count, 200, 'the group stopped receiving records')
}

function makeRecords(count: number) {
  return Array.from({ length: count }, () => ({ key: `${randomInt(500)}`, value: randomBytes(1000) }))
}

import { connect } from '@ottla/client'
import { PATIENCE_MS, until } from './broker-cluster.ts'
import { readReplica } from './replica-files.ts'
import type { ClusterStage } from './stage.ts'

/** Kills a leader that has unreplicated records. When it returns as a follower, it must truncate them. */
export async function cutOff({ cluster, note }: ClusterStage, leaderId: number): Promise<void> {
  const leader = cluster.brokers.get(leaderId)!
  const others = [...cluster.brokers].filter(([id]) => id !== leaderId)
  const topic = `led-by-${leaderId}`
  const client = await cluster.client()
  const assignment = [[leaderId, ...others.map(([id]) => id)]]
  await client.admin.topics.create([{ name: topic, assignment, configs: { 'min.insync.replicas': '1' } }])
  await cluster.settle()
  await client.produce(topic, [{ value: 'known to all' }])

  const alone = await connect({ logger: false, bootstrapServers: leader.bootstrap, retryTimeoutMs: PATIENCE_MS })
  for (const [, { pid }] of others) process.kill(pid, 'SIGSTOP')
  try {
    // A follower's pending fetch receives only the first of these batches.
    for (let index = 0; index < ALONE; index += 1)
      await alone.produce(topic, [{ value: `alone ${index}` }], { acks: 1 })
    await leader.kill()
  } finally {
    for (const [, { pid }] of others) process.kill(pid, 'SIGCONT')
    await alone.close()
  }
  const end = readReplica(leader.name, leader.folder, topic, 0).end
  await cluster.leadersWithout(leader)
  await client.produce(topic, [{ value: 'after that' }])
  await leader.start()
  await cluster.settle()
  await until('the old leader has what the new one has', async () => {
    const [first, ...rest] = [...cluster.brokers.values()].map((broker) =>
      readReplica(broker.name, broker.folder, topic, 0),
    )
    return rest.filter((one) => one.end !== first!.end).map(({ broker, end }) => `${broker} ends at ${end}`)
  })
  const left = readReplica(leader.name, leader.folder, topic, 0).end
  note(`${leader.name} cuts off what it had taken alone`, left < end ? [] : [`it had ${end} records, and has ${left}`])
}

const ALONE = 10

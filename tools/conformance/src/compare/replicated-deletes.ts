import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'
import { errorNameOf } from '@ottla/protocol'
import { deleteRecordsApi } from '@ottla/protocol/messages'
import { BrokerProcess, type BrokerProgram, type ClusterNodeOptions, freePorts, kafkaNode, ottlaNode } from '@ottla/rig'

type ProgramOf = (node: ClusterNodeOptions) => BrokerProgram | Promise<BrokerProgram>

const TOPIC = 'shortened'
const [LEADER, FOLLOWER] = [1, 2]
/** The broker session timeout. A frozen follower stays unfenced and in the ISR for this long. */
const SESSION_MS = 20_000
const SETTINGS = { 'broker.session.timeout.ms': `${SESSION_MS}`, 'replica.lag.time.max.ms': '120000' }
const PATIENT_MS = 60_000

/** Sends the same DeleteRecords requests to a leader and a follower of each implementation. Returns the exit code. */
export async function compareReplicatedDeletes(kafkaVersion: string, say: (line: string) => void): Promise<number> {
  const [ours, theirs] = await Promise.allSettled([
    answersOf(ottlaNode),
    answersOf((node) => kafkaNode(kafkaVersion, node)),
  ])
  if (ours.status === 'rejected') throw ours.reason
  if (theirs.status === 'rejected') throw theirs.reason
  const differing = [...ours.value].filter(([step, answer]) => theirs.value.get(step) !== answer)
  for (const [step, answer] of ours.value) {
    const other = theirs.value.get(step)
    say(other === answer ? `ok   ${step}: ${answer}` : `FAIL ${step}: ${answer}; Apache Kafka: ${other}`)
  }
  return differing.length === 0 ? 0 : 1
}

async function answersOf(programOf: ProgramOf): Promise<Map<string, string>> {
  const ports = await freePorts(2)
  const cluster = { clusterId: 'ZGVsZXRlLXJlY29yZHMtMQ', controllerPorts: new Map([[LEADER, ports[1]!]]) }
  const options = { settings: SETTINGS, readyWithinMs: 180_000 }
  const leaderProgram = await programOf({ ...cluster, id: LEADER, role: 'broker,controller' })
  const leader = await BrokerProcess.launch(leaderProgram, { ...options, ports })
  let follower: BrokerProcess | undefined
  let client: Client | undefined
  try {
    follower = await BrokerProcess.launch(await programOf({ ...cluster, id: FOLLOWER, role: 'broker' }), options)
    client = await connect({ bootstrapServers: leader.bootstrap, retryTimeoutMs: PATIENT_MS })
    while ((await client.admin.cluster.describe()).brokers.length < 2) await delay(100)
    succeeded(await client.admin.topics.create([{ name: TOPIC, assignment: [[LEADER, FOLLOWER]] }]))
    return await ask(client, follower)
  } finally {
    await client?.close()
    await Promise.all([leader.dispose(), follower?.dispose()])
  }
}

async function ask(client: Client, follower: BrokerProcess): Promise<Map<string, string>> {
  const answers = new Map<string, string>()
  const step = async (name: string, offset: number, timeoutMs: number, nodeId = LEADER) => {
    const connection = await client.connectionTo(nodeId)
    const request = { topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }], timeoutMs }
    const answer = await connection.send(deleteRecordsApi, request, { timeoutMs: 2 * PATIENT_MS })
    const { errorCode, lowWatermark } = answer.topics[0]!.partitions[0]!
    const { earliest } = await client.admin.partitions.bounds({ topic: TOPIC, partition: 0 })
    answers.set(name, `${errorNameOf(errorCode)}, low watermark ${lowWatermark}, the log starts at ${earliest}`)
  }
  const hundred = Array.from({ length: 100 }, (_, index) => ({ value: `${index}` }))
  await client.produce(TOPIC, hundred)
  await step('both replicas delete', 10, PATIENT_MS)
  await step('below the start', 5, PATIENT_MS)
  await step('at the follower', 20, PATIENT_MS, FOLLOWER)

  process.kill(follower.pid, 'SIGSTOP')
  await client.producer({ acks: '1', enableIdempotence: false }).send(TOPIC, hundred)
  await step('frozen follower: the time runs out', 20, 500)
  await step('frozen follower: no time', 30, 0)
  await step('frozen follower: a negative time', 40, -1)
  // The leader syncs its checkpoint first. The limit still ends before the follower is fenced, so a wait for it would show.
  await step('frozen follower: what it has deleted already', 10, SESSION_MS / 4)
  await step('frozen follower: between its start and that of the leader', 15, 500)
  await step('frozen follower: above the high watermark', 150, 500)
  await step('frozen follower: up to the high watermark', -1, 500)
  await step('the follower is fenced during the wait', 100, 2 * SESSION_MS)
  await step('fenced follower', 110, PATIENT_MS)
  return answers
}

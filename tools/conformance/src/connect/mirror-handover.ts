import { deepStrictEqual } from 'node:assert'
import { type Client, connect, succeeded } from '@ottla/client'
import { BrokerProcess, kafkaMirror, MirrorProcess, ottla, ottlaMirror } from '@ottla/rig'
import { LIGHT_JVM } from './mixed-group.ts'

const RECORDS_PER_TURN = 500
/** The source's log start offset, which makes each mirrored record's offset differ from the original's. */
const FIRST_OFFSET = 100
const SETTINGS = [
  'sync.group.offsets.enabled=true',
  'sync.group.offsets.interval.seconds=1',
  'emit.checkpoints.interval.seconds=1',
  'b.offset.flush.interval.ms=500',
]

/** Settings that change the names of topics or the keys of offsets, by the name that the copy gets. */
const NAMINGS = {
  'a.orders': [],
  'east.orders': ['source.cluster.alias=east', 'a->b.target.cluster.alias=west', 'name=own'],
  orders: ['source.cluster.alias=', 'target.cluster.alias=', 'replication.policy.separator=', 'ssl.keystore.location='],
}

/**
 * Runs Ottla's MirrorMaker, then Apache Kafka's, then Ottla's again on the same topics. Each must resume from the
 * previous one's offsets.
 */
export async function runMirrorHandover(kafkaVersion: string, say: (line: string) => void): Promise<void> {
  for (const [copy, naming] of Object.entries(NAMINGS)) await handOver(kafkaVersion, copy, naming, say)
}

async function handOver(kafkaVersion: string, copy: string, naming: string[], say: (line: string) => void) {
  const programs = [ottlaMirror(), await kafkaMirror(kafkaVersion, LIGHT_JVM), ottlaMirror()]
  const launch = () => BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const brokers = [await launch(), await launch()] as const
  const [a, b] = await Promise.all([
    connect({ bootstrapServers: brokers[0].bootstrap }),
    connect({ bootstrapServers: brokers[1].bootstrap }),
  ])
  try {
    succeeded(await a.admin.topics.create([{ name: 'orders', partitions: 1 }]))
    await a.produce('orders', Array(FIRST_OFFSET).fill({ value: 'deleted' }))
    await a.admin.topics.deleteRecords([{ topic: 'orders', partition: 0, offset: FIRST_OFFSET }])
    for (const [turn, program] of programs.entries()) {
      const count = (turn + 1) * RECORDS_PER_TURN
      await writeTurn(a, turn)
      const mirror = new MirrorProcess(program, brokers, [...SETTINGS, ...naming])
      try {
        await mirror.until('the translated offsets', async () => {
          const [done] = await b.admin.groups.committed('done')
          const [late] = await b.admin.groups.committed(`late-${turn}`)
          return done?.offset === count && (turn === 0 || (late !== undefined && late.offset < turn * RECORDS_PER_TURN))
        })
      } finally {
        await mirror.end('SIGTERM')
      }
      deepStrictEqual(await contentOf(b, copy), await contentOf(a, 'orders'))
      say(`${program.name}: ${copy} has all ${count} records once, and the groups have their translated offsets`)
    }
  } finally {
    await Promise.all([a.close(), b.close()])
    await Promise.all(brokers.map((broker) => broker.dispose()))
  }
}

/**
 * Writes the source records for one MirrorMaker run. Group `late-N` commits an offset within the previous run's
 * records, so translating it needs the offset syncs that the other MirrorMaker implementation wrote.
 */
async function writeTurn(source: Client, turn: number): Promise<void> {
  const headers = [{ key: 'turn', value: Uint8Array.of(0xff, turn) }]
  const records = Array.from({ length: RECORDS_PER_TURN }, (_, index) => ({
    key: `${turn}:${index}`,
    value: index % 10 === 0 ? null : String(index),
    headers,
  }))
  await source.produce('orders', records)
  const end = FIRST_OFFSET + (turn + 1) * RECORDS_PER_TURN
  const commit = (groupId: string, offset: number) =>
    source.admin.groups.commit(groupId, [{ topic: 'orders', partition: 0, offset }])
  await commit('done', end)
  if (turn > 0) await commit(`late-${turn}`, end - RECORDS_PER_TURN - 1)
}

async function contentOf(client: Client, topic: string): Promise<unknown[]> {
  const content: unknown[] = []
  for await (const { key, value, headers, timestampMs } of client.read({
    topic,
    partition: 0,
    from: 'earliest',
    until: 'end',
  }))
    content.push({ key, value, headers, timestampMs })
  return content
}

import { connect } from '@ottla/client'
import { BrokerProcess, cpuSecondsOf, freePort, memoryOf, RegistryProcess } from '@ottla/rig'
import { runHttpLoad } from './load/http-load.ts'
import { brokersOf, type CommonOptions, parentFolderOf, programsOf, settingsOf } from './options.ts'
import type { Column, Round } from './report.ts'
import { benchSerdes } from './serdes.ts'

export interface RegistryOptions extends CommonOptions {
  readonly seconds: number
  readonly connections: number
  readonly schemas: number
  readonly only?: 'server' | 'serdes'
}

export const registryColumns: readonly Column[] = [
  { measure: 'perSecond', title: 'a second', digits: 0, better: 'more' },
  { measure: 'perCpuSecond', title: 'a CPU second', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'ofBare', title: 'of bare', digits: 2, better: 'more' },
  { measure: 'ofConfluent', title: "of Confluent's", digits: 1, better: 'more' },
  { measure: 'readyMs', title: 'ready ms', digits: 0, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

const TOPIC = '_schemas'
const RECORDS_AT_ONCE = 5_000

/** Measures a schema registry process under HTTP load, and its startup time with many schemas. */
export async function benchRegistry(options: RegistryOptions, onRound: (round: Round) => void): Promise<void> {
  const [program] = programsOf(await brokersOf(options))
  for (let round = 0; round < options.rounds; round++) {
    const settings = { 'group.initial.rebalance.delay.ms': '0', ...settingsOf(options) }
    const broker = await BrokerProcess.launch(program!, { settings, ...parentFolderOf(options) })
    const registry = new RegistryProcess(broker.bootstrap, await freePort())
    const report = (row: string, measures: Round['measures']) => onRound({ row, broker: broker.name, measures })
    try {
      if (options.only !== 'serdes') await fill(broker.bootstrap, options.schemas)
      const startedMs = performance.now()
      await registry.start()
      const readyMs = performance.now() - startedMs
      if (options.only !== 'server') await benchSerdes(registry.url, options.seconds, onRound)
      if (options.only === 'serdes') continue
      const residentMb = (await memoryOf(registry.pid)).residentBytes / 1024 / 1024
      report(`start with ${options.schemas} schemas`, { readyMs, residentMb })
      const load = async (seconds: number, request: (count: number) => string) => {
        const cpuBefore = await cpuSecondsOf(registry.pid)
        const port = Number(new URL(registry.url).port)
        const result = await runHttpLoad({ port, connections: options.connections, seconds, request })
        const cpuSeconds = (await cpuSecondsOf(registry.pid)) - cpuBefore
        const { p50Ms, p99Ms } = result.latencies.summary()
        return { perSecond: result.count / result.seconds, perCpuSecond: result.count / cpuSeconds, p50Ms, p99Ms }
      }
      const read = (count: number) => get(`/schemas/ids/${(count % 1000) + 1}`)
      const register = (name: string) => (count: number) =>
        post(`/subjects/${name}-${count}/versions`, schemaOf(`${name}${count}`))
      await load(options.seconds, read)
      report('cached reads', await load(options.seconds, read))
      await load(options.seconds, register('warm'))
      report('registrations', await load(options.seconds, register('new')))
    } finally {
      await registry.kill()
      await broker.dispose()
    }
  }
}

function get(path: string): string {
  return `GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`
}

function post(path: string, schema: string): string {
  const body = JSON.stringify({ schema })
  const type = 'application/vnd.schemaregistry.v1+json'
  return `POST ${path} HTTP/1.1\r\nhost: localhost\r\ncontent-type: ${type}\r\ncontent-length: ${body.length}\r\n\r\n${body}`
}

function schemaOf(name: string): string {
  const fields = ['id', 'customer', 'total', 'note', 'at'].map((field) => ({
    name: `${field}_${name}`,
    type: 'string',
  }))
  return JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields })
}

/** Writes schemas directly to the schemas topic, in the registry's record format. */
async function fill(bootstrapServers: string, count: number): Promise<void> {
  const client = await connect({ bootstrapServers })
  try {
    await client.admin.topics.create([{ name: TOPIC, partitions: 1, configs: { 'cleanup.policy': 'compact' } }])
    for (let from = 0; from < count; from += RECORDS_AT_ONCE) {
      const records = Array.from({ length: Math.min(RECORDS_AT_ONCE, count - from) }, (_, index) => {
        const id = from + index + 1
        const subject = `filled-${id}`
        const value = { subject, version: 1, id, schemaType: 'AVRO', schema: schemaOf(`f${id}`), deleted: false }
        return {
          key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }),
          value: JSON.stringify(value),
        }
      })
      await client.produce(TOPIC, records)
    }
  } finally {
    await client.close()
  }
}

import { once } from 'node:events'
import { get, type IncomingMessage, request } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type Client, connect } from '@ottla/client'
import { BrokerProcess, cpuSecondsOf, memoryOf, type RestProcess, startRestProcess } from '@ottla/rig'
import { runHttpLoad } from './load/http-load.ts'
import { brokersOf, type CommonOptions, parentFolderOf, programsOf, settingsOf } from './options.ts'
import type { Column, Round } from './report.ts'

export interface HttpOptions extends CommonOptions {
  readonly seconds: number
  readonly records: number
  readonly connections: number
}

export const httpColumns: readonly Column[] = [
  { measure: 'perSecond', title: 'records a second', digits: 0, better: 'more' },
  { measure: 'perCpuSecond', title: 'a CPU second', digits: 0, better: 'more' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

/** Runs one workload and resolves to the number of records. */
type Work = () => Promise<number>

const VALUE = JSON.stringify({ id: 1234567, customer: 'a customer of the shop', total: 99.95, note: 'x'.repeat(26) })
const [WRITTEN, READ] = ['written', 'read']
const RECORDS_AT_ONCE = 500

/** Compares the REST proxy with an application that does the same work through the client. */
export async function benchHttp(options: HttpOptions, onRound: (round: Round) => void): Promise<void> {
  const [program] = programsOf(await brokersOf(options))
  const broker = await BrokerProcess.launch(program!, { settings: settingsOf(options), ...parentFolderOf(options) })
  let proxy: RestProcess | undefined
  let client: Client | undefined
  try {
    client = await connect({ bootstrapServers: broker.bootstrap })
    await client.admin.topics.create([{ name: WRITTEN }, { name: READ }])
    await sendAll(client, READ, options.records)
    proxy = await startRestProcess(broker.bootstrap)
    const rows = rowsOf(proxy.url, client, options)
    // Round -1 warms up the proxy and the client and is not reported.
    for (let round = -1; round < options.rounds; round += 1) {
      for (const [row, byProxy, byClient] of rows) {
        const ofProxy = await measure(byProxy, proxy.process.pid)
        const ofClient = await measure(byClient, process.pid)
        if (round < 0) continue
        onRound({ row, broker: 'proxy', measures: ofProxy })
        onRound({ row, broker: 'client', measures: ofClient })
      }
    }
  } finally {
    await proxy?.process.kill()
    await client?.close()
    await broker.dispose()
  }
}

function rowsOf(url: string, client: Client, options: HttpOptions): [row: string, byProxy: Work, byClient: Work][] {
  const { records } = options
  const read = () => readAll(client, records)
  const filter = encodeURIComponent('value.total > 50')
  return [
    ['v2 produce, 1 a request', () => post(url, 1, options), () => send(client, 1, options)],
    ['v2 produce, 100 a request', () => post(url, 100, options), () => send(client, 100, options)],
    ['v3 streaming produce', () => postStream(url, client, records), () => sendAll(client, WRITTEN, records)],
    ['v2 consume', () => poll(url, records), read],
    ['server-sent events', () => stream(`${url}/topics/${READ}/stream?until=end`, records), read],
    ['the same with a filter', () => stream(`${url}/topics/${READ}/stream?until=end&filter=${filter}`, records), read],
  ]
}

async function measure(work: Work, pid: number): Promise<Round['measures']> {
  const [cpuBefore, startMs] = [await cpuSecondsOf(pid), performance.now()]
  const count = await work()
  const seconds = (performance.now() - startMs) / 1000
  // The OS reports CPU time in steps of 10 ms.
  const cpuSeconds = Math.max((await cpuSecondsOf(pid)) - cpuBefore, 0.01)
  const residentMb = (await memoryOf(pid)).residentBytes / 1024 / 1024
  return { perSecond: count / seconds, perCpuSecond: count / cpuSeconds, residentMb }
}

async function post(url: string, count: number, { seconds, connections }: HttpOptions): Promise<number> {
  const body = `{"records":[${Array(count).fill(`{"value":${VALUE}}`).join()}]}`
  const head = `host: localhost\r\ncontent-type: application/vnd.kafka.json.v2+json\r\ncontent-length: ${body.length}`
  const whole = Buffer.from(`POST /topics/${WRITTEN} HTTP/1.1\r\n${head}\r\n\r\n${body}`)
  const load = await runHttpLoad({ port: Number(new URL(url).port), connections, seconds, request: () => whole })
  return load.count * count
}

async function send(client: Client, count: number, { seconds, connections }: HttpOptions): Promise<number> {
  const producer = client.producer({ lingerMs: 0 })
  const records = Array(count).fill({ value: VALUE })
  const endMs = performance.now() + seconds * 1000
  let sent = 0
  const work = async () => {
    for (; performance.now() < endMs; sent += count) await producer.send(WRITTEN, records)
  }
  await Promise.all(Array.from({ length: connections }, work))
  await producer.close()
  return sent
}

function* sizesOf(total: number): Generator<number> {
  for (let done = 0; done < total; done += RECORDS_AT_ONCE) yield Math.min(RECORDS_AT_ONCE, total - done)
}

async function sendAll(client: Client, topic: string, total: number): Promise<number> {
  const producer = client.producer()
  await Promise.all([...sizesOf(total)].map((size) => producer.send(topic, Array(size).fill({ value: VALUE }))))
  await producer.close()
  return total
}

async function postStream(url: string, client: Client, total: number): Promise<number> {
  const sending = request(`${url}/v3/clusters/${client.metadata.clusterId}/topics/${WRITTEN}/records`, {
    method: 'POST',
  })
  const chunks = [...sizesOf(total)].map((size) => `{"value":{"type":"JSON","data":${VALUE}}}`.repeat(size))
  const reports = once(sending, 'response').then(([response]) => requireCount(response, '"error_code":200', total))
  await Promise.all([pipeline(Readable.from(chunks), sending), reports])
  return total
}

async function poll(url: string, total: number): Promise<number> {
  const call = (path: string, body: object) => fetch(path, { method: 'POST', body: JSON.stringify(body) })
  const settings = { format: 'json', 'auto.offset.reset': 'earliest', 'auto.commit.enable': false }
  const { base_uri: instance } = (await (await call(`${url}/consumers/bench`, settings)).json()) as { base_uri: string }
  await call(`${instance}/assignments`, { partitions: [{ topic: READ, partition: 0 }] })
  for (let count = 0; count < total;) {
    const [response] = await once(get(`${instance}/records`), 'response')
    count += await countIn(response, '"offset":')
  }
  await fetch(instance, { method: 'DELETE' })
  return total
}

async function stream(url: string, total: number): Promise<number> {
  const [response] = await once(get(url), 'response')
  await requireCount(response, '"offset":', total)
  return total
}

async function readAll(client: Client, total: number): Promise<number> {
  const consumer = client.consumer({ topics: [READ], autoOffsetReset: 'earliest' })
  for (let count = 0; count < total;) {
    for (const { value } of await consumer.poll({ recordsMax: 2_000 })) {
      if (JSON.parse(Buffer.from(value!).toString()).total > 50) count += 1
    }
  }
  await consumer.close()
  return total
}

async function requireCount(response: IncomingMessage, mark: string, expected: number): Promise<void> {
  const count = await countIn(response, mark)
  if (count !== expected) throw new Error(`the proxy's response has ${mark} ${count} times, not ${expected}`)
}

async function countIn(response: IncomingMessage, mark: string): Promise<number> {
  if (response.statusCode !== 200) throw new Error(`the proxy answered ${(await response.toArray()).join('')}`)
  let [count, rest] = [0, '']
  for await (const chunk of response.setEncoding('latin1')) {
    const text = rest + chunk
    for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1)) count += 1
    rest = text.slice(1 - mark.length)
  }
  return count
}

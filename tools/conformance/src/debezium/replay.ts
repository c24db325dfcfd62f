import { join } from 'node:path'
import { type Client, connect } from '@ottla/client'
import { type DatabaseServer, startPostgres } from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, ottla, ottlaConnect, type TaskState } from '@ottla/rig'
import { readLines } from '../connect/recording.ts'
import {
  type Comparison,
  compareRecords,
  MARKER_TABLE,
  recordedRecords,
  type Scenario,
  type TextRecord,
} from './records.ts'

const PARALLEL_SCENARIOS = 4
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'

/** Runs each scenario of `postgres.jsonl` with a real PostgreSQL, broker and worker. Returns the results by scenario. */
export async function replayDebezium(folder: string, only = ''): Promise<Map<string, Comparison>> {
  const scenarios = readLines<Scenario>(join(folder, 'postgres.jsonl')).filter(({ name }) => name.includes(only))
  const results = new Map<string, Comparison>()
  const postgres = await startPostgres({ timezone: 'UTC' })
  await using _postgres = { [Symbol.asyncDispose]: postgres.stop }
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  await using _broker = { [Symbol.asyncDispose]: () => broker.dispose() }
  const worker = await ConnectProcess.prepare(ottlaConnect(), {
    bootstrap: broker.bootstrap,
    folder: broker.folder,
    groupId: 'debezium',
    settings: { 'key.converter': JSON_CONVERTER, 'value.converter': JSON_CONVERTER },
  })
  await using _worker = { [Symbol.asyncDispose]: () => worker.end('SIGKILL') }
  await worker.start()
  await using client = await connect({ bootstrapServers: broker.bootstrap })

  const queue = scenarios.values()
  const work = async () => {
    for (const scenario of queue) {
      const failure = await capture(scenario, postgres, worker, client)
      const { differences, ...counts } = compareRecords(await readRecords(client, scenario), recordedRecords(scenario))
      results.set(scenario.name, { ...counts, differences: failure ? [failure, ...differences] : differences })
    }
  }
  await Promise.all(Array.from({ length: PARALLEL_SCENARIOS }, work))
  return new Map(scenarios.map(({ name }) => [name, results.get(name)!]))
}

/** Runs a scenario's connector and SQL statements. Returns the reason if the connector is rejected or fails. */
async function capture(
  { name, config, setup, steps }: Scenario,
  postgres: DatabaseServer,
  worker: ConnectProcess,
  client: Client,
): Promise<string | undefined> {
  const database = config['database.dbname']!
  const run = (statements: readonly string[]) => postgres.sql(database, statements.map((text) => `${text};`).join('\n'))
  await postgres.sql('postgres', `CREATE DATABASE ${database}`)
  await run([...setup, `CREATE TABLE ${MARKER_TABLE} (id int PRIMARY KEY)`])

  const settings = {
    ...config,
    name,
    'database.hostname': '127.0.0.1',
    'database.port': String(postgres.port),
    'database.user': postgres.user,
    'database.password': postgres.password,
    'slot.name': database,
  }
  const validation = await worker.request<Validation>(
    'PUT /connector-plugins/PostgresConnector/config/validate',
    settings,
  )
  const errors = validation.configs.flatMap(({ value }) => value?.errors ?? [])
  if (errors.length > 0) return `the settings are rejected: ${errors[0]}`
  await worker.put(name, settings)

  let failure: string | undefined
  const untilOrFailed = (what: string, check: () => Promise<boolean>) =>
    worker.until(`${what} of ${name}`, async () => {
      if (await check()) return true
      const status = await worker.request<Status>(`GET /connectors/${name}/status`)
      failure = [status.connector, ...status.tasks].find(({ state }) => state === 'FAILED')?.trace?.split('\n')[0]
      return failure !== undefined
    })
  // Wait until the replication slot is consistent, because an earlier marker row would become part of the snapshot.
  const slotQuery = `SELECT 1 FROM pg_replication_slots WHERE slot_name = '${database}' AND confirmed_flush_lsn IS NOT NULL`
  await untilOrFailed('the replication slot', async () => (await run([slotQuery])).length > 0)
  const markerTopic = `${config['topic.prefix']}.public.${MARKER_TABLE}`
  for (const [index, statements] of [[], ...steps].entries()) {
    if (failure !== undefined) break
    await run([...statements, `INSERT INTO ${MARKER_TABLE} VALUES (${index})`])
    await untilOrFailed(
      `marker ${index}`,
      async () => (await readTopics(client, (topic) => topic === markerTopic)).length > index,
    )
  }
  // Stopping the task flushes its producer.
  await worker.request(`PUT /connectors/${name}/stop`)
  await worker.until(`the stop of ${name}`, async () => (await run([`${slotQuery} AND active`])).length === 0)
  return failure && `the connector fails: ${failure}`
}

interface Validation {
  readonly configs: readonly { readonly value?: { readonly errors: readonly string[] } }[]
}

interface Status {
  readonly connector: TaskState
  readonly tasks: readonly TaskState[]
}

function readRecords(client: Client, { config }: Scenario): Promise<TextRecord[]> {
  const prefix = config['topic.prefix']
  return readTopics(client, (topic) => topic.startsWith(`${prefix}.`) || topic === `__debezium-heartbeat.${prefix}`)
}

async function readTopics(client: Client, isWanted: (topic: string) => boolean): Promise<TextRecord[]> {
  const decode = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
  const records: TextRecord[] = []
  for (const { name: topic } of await client.admin.topics.list()) {
    if (!isWanted(topic)) continue
    for await (const { key, value, headers } of client.read({ topic, partition: 0, from: 0, until: 'end' })) {
      const textHeaders = headers.map((header) => [header.key, decode(header.value)] as const)
      records.push({ topic, key: decode(key), value: decode(value), headers: textHeaders })
    }
  }
  return records
}

import { type Client, connect } from '@ottla/client'
import type { DatabaseServer } from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, type ConnectProgram, ottla, ottlaConnect, type TaskState } from '@ottla/rig'
import type { ReplayedDatabase, ScenarioDatabase } from './database.ts'
import { MARKER_TABLE, type Outcome, type Scenario, type TextRecord } from './records.ts'

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
/** How long to wait for more records if it is not known how many will come, or if some are missing. */
const QUIET_MS = 4000

export interface WorkerChoice {
  readonly program: ConnectProgram
  readonly settings?: Readonly<Record<string, string>>
}

interface Rig {
  readonly server: DatabaseServer
  readonly worker: ConnectProcess
  readonly client: Client
}

/** Runs scenarios with a real database, broker and Connect worker, and returns the records of each. */
export async function runScenarios(
  database: ReplayedDatabase,
  scenarios: readonly Scenario[],
  { program, settings }: WorkerChoice = { program: ottlaConnect() },
): Promise<Outcome[]> {
  const server = await database.start()
  await using _server = { [Symbol.asyncDispose]: server.stop }
  // Outbox events carry old timestamps, so retention would delete them during a slow run.
  const broker = await BrokerProcess.launch(ottla(), {
    settings: { 'group.initial.rebalance.delay.ms': '0', 'log.retention.ms': '-1' },
  })
  await using _broker = { [Symbol.asyncDispose]: () => broker.dispose() }
  const worker = await ConnectProcess.prepare(program, {
    bootstrap: broker.bootstrap,
    folder: broker.folder,
    groupId: 'debezium',
    settings: { 'key.converter': JSON_CONVERTER, 'value.converter': JSON_CONVERTER, ...settings },
  })
  await using _worker = { [Symbol.asyncDispose]: () => worker.end('SIGKILL') }
  await worker.start()
  await using client = await connect({ bootstrapServers: broker.bootstrap })

  const outcomes: Outcome[] = []
  const queue = scenarios.entries()
  const work = async () => {
    for (const [index, scenario] of queue) {
      const opened = await database.open(scenario, server, broker.bootstrap)
      const failure = await capture(scenario, opened, { server, worker, client })
      outcomes[index] = { scenario, failure, records: await readTopics(client, topicFilter(scenario)) }
    }
  }
  await Promise.all(Array.from({ length: database.parallelCount }, work))
  return outcomes
}

/** Runs a scenario's connector and SQL statements. Returns the reason if the connector is rejected or fails. */
async function capture(scenario: Scenario, database: ScenarioDatabase, rig: Rig): Promise<string | undefined> {
  const { name, config, steps } = scenario
  const { server, worker, client } = rig
  const settings = {
    ...config,
    ...database.settings,
    name,
    'database.hostname': '127.0.0.1',
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
  }
  const validation = await worker.request<Validation>(
    `PUT /connector-plugins/${config['connector.class']}/config/validate`,
    settings,
  )
  const errors = validation.configs.flatMap(({ value }) => value?.errors ?? [])
  if (errors.length > 0) return `the settings are rejected: ${errors[0]}`
  await worker.put(name, settings)

  let failure: string | undefined
  const untilOrFailed = (what: string, check: () => Promise<boolean>) =>
    worker.until(`${what} of ${name}`, async () => {
      if (failure !== undefined || (await check())) return true
      const status = await worker.request<Status>(`GET /connectors/${name}/status`)
      const trace = [status.connector, ...status.tasks].find(({ state }) => state === 'FAILED')?.trace
      failure = trace?.split('\n').findLast((line, index) => index === 0 || line.startsWith('Caused by'))
      return failure !== undefined
    })
  const isOwn = topicFilter(scenario)
  const isMarker = (topic: string) => isOwn(topic) && topic.endsWith(MARKER_TABLE)
  const followsLog = config['snapshot.mode'] !== 'initial_only'
  if (followsLog) await untilOrFailed('the start of streaming', database.isCapturing)
  // The recordings of Debezium 3 have no marker before their first group.
  const groups = scenario.counts === undefined ? [[], ...steps] : steps
  for (const [index, statements] of followsLog ? groups.entries() : []) {
    if (failure !== undefined) break
    await database.run([...statements, `INSERT INTO ${MARKER_TABLE} VALUES (${database.markerCount + index})`])
    const isRead = async () => (await readTopics(client, isMarker)).length > database.markerCount + index
    await untilOrFailed(`marker ${index}`, isRead)
  }
  await untilOrFailed('the last record', hasAllRecords(scenario, client))
  // Stopping the task flushes its producer.
  await worker.request(`PUT /connectors/${name}/stop`)
  await worker.until(`the stop of ${name}`, database.isReleased)
  return failure && `the connector fails: ${failure}`
}

/** Records can arrive after the last marker, in a new topic or from an incremental snapshot, so this check counts them. */
function hasAllRecords(scenario: Scenario, client: Client): () => Promise<boolean> {
  const isOwn = topicFilter(scenario)
  const isCounted = (topic: string) => isOwn(topic) && !topic.endsWith(MARKER_TABLE)
  let last = { count: -1, atMs: 0 }
  return async () => {
    const records = await readTopics(client, isCounted)
    const count = records.length
    const topics = new Set(records.map(({ topic }) => topic))
    if (count !== last.count) last = { count, atMs: performance.now() }
    const isComplete =
      scenario.records.length > 0 &&
      count >= scenario.records.length &&
      scenario.records.every(({ topic }) => topics.has(topic))
    return isComplete || performance.now() > last.atMs + QUIET_MS
  }
}

interface Validation {
  readonly configs: readonly { readonly value?: { readonly errors: readonly string[] } }[]
}

interface Status {
  readonly connector: TaskState
  readonly tasks: readonly TaskState[]
}

/** A scenario's topics are those that were recorded, and those whose names have its prefix as the first or last part. */
export function topicFilter({ config, records }: Scenario): (topic: string) => boolean {
  const [prefix, delimiter] = [config['topic.prefix']!, config['topic.delimiter'] ?? '.']
  const heartbeat = (config['topic.heartbeat.prefix'] ?? '__debezium-heartbeat') + delimiter + prefix
  const named = new Set([prefix, heartbeat, ...records.map(({ topic }) => topic)])
  return (topic) => named.has(topic) || topic.startsWith(prefix + delimiter)
}

async function readTopics(client: Client, isWanted: (topic: string) => boolean): Promise<TextRecord[]> {
  const decode = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
  const records: TextRecord[] = []
  const topics = (await client.admin.topics.list()).map(({ name }) => name)
  for (const topic of topics.filter(isWanted).sort()) {
    for await (const { key, value, headers } of client.read({ topic, partition: 0, from: 0, until: 'end' })) {
      const textHeaders = headers.map((header) => [header.key, decode(header.value)] as const)
      records.push({ topic, key: decode(key), value: decode(value), headers: textHeaders })
    }
  }
  return records
}

import type { Client } from '@ottla/client'
import type { CatalogModel, QueryModel, Request, StoredCommand } from '../../checkers/sql-catalog.ts'
import type { ResultRow } from '../../checkers/sql-results.ts'
import { INPUT_TOPICS } from './sql-input.ts'
import type { SqlNode } from './sql-node.ts'
import { SERVICE_ID } from './sql-plan.ts'
import { SOURCE_STATEMENTS, type View } from './sql-statements.ts'

const PREFIX = `_confluent-ksql-${SERVICE_ID}`
const COMMAND_TOPIC = `${PREFIX}_command_topic`
const WINDOW_START_BYTES = 8

/** Reads the topics and groups of a SQL service. */
export class SqlInspector {
  readonly #client: Client

  constructor(client: Client) {
    this.#client = client
  }

  /** Returns the committed commands, without those that declare the input. */
  async readCommands(): Promise<StoredCommand[]> {
    return (await this.#read(COMMAND_TOPIC))
      .map(({ offset, value }): StoredCommand => ({ ...JSON.parse(value), offset }))
      .filter(({ statement }) => !SOURCE_STATEMENTS.includes(statement))
  }

  /** Returns the committed rows of a view's topic, or none if the topic does not exist. */
  async readRows({ kind, name }: View): Promise<ResultRow[]> {
    return (await this.#read(name)).map(({ key, value }) => {
      const end = key.length - WINDOW_START_BYTES
      const text = kind === 'WINDOWS' ? `${key.toString('utf8', 0, end)}@${key.readBigInt64BE(end)}` : key.toString()
      return { key: text, value: JSON.parse(value) }
    })
  }

  /** Describes a topic or group of a push query or of an ended query, or a topic that DELETE TOPIC should have removed. */
  async findLeftover({ queries }: CatalogModel, requests: readonly Request[]): Promise<string | undefined> {
    const { topics, groups } = this.#client.admin
    const names = [
      ...(await topics.list()).map(({ name }) => name),
      ...(await groups.list()).map(({ groupId }) => groupId),
    ]
    const ended = queries.filter(({ state }) => state === 'ENDED').map(({ id }) => `${PREFIX}query_${id}-`)
    const leftover = names.find(
      (name) =>
        name.includes('transient') || ended.some((id) => `${name}-`.startsWith(id)) || isDeleted(name, requests),
    )
    return leftover && `${leftover} still exists`
  }

  async #read(topic: string) {
    const { partitions = [] } = (await this.#client.admin.topics.list()).find(({ name }) => name === topic) ?? {}
    const records = []
    for (const { partition } of partitions) {
      const reader = this.#client.read({
        topic,
        partition,
        from: 'earliest',
        until: 'end',
        isolation: 'read-committed',
      })
      for await (const { offset, key, value } of reader)
        records.push({ offset, key: Buffer.from(key!), value: Buffer.from(value!).toString() })
    }
    return records
  }
}

/** Whether DELETE TOPIC was acknowledged, and no concurrent or later statement can have created the topic again. */
function isDeleted(topic: string, requests: readonly Request[]): boolean {
  const own = requests.filter(({ operation }) => 'view' in operation && operation.view.name === topic)
  const last = own.at(-1)
  if (last?.operation.action !== 'DROP' || !last.operation.deletesTopic || last.outcome.kind !== 'acknowledged')
    return false
  const { offset } = last.outcome
  return own.every(({ outcome }) => outcome.kind === 'acknowledged' && outcome.offset <= offset)
}

/** Describes how the streams, tables and queries that a server lists differ from the model. */
export async function compareCatalog(server: SqlNode, { views, queries }: CatalogModel): Promise<string | undefined> {
  type Listing = Record<'streams' | 'tables', { name: string }[]> & {
    queries: { id: string; queryString: string; state: string }[]
  }
  const listing: Listing = Object.assign(
    {},
    ...(await server.runStatements({ text: 'SHOW STREAMS; SHOW TABLES; SHOW QUERIES;' })),
  )
  const found = [
    ...[...listing.streams, ...listing.tables].map(({ name }) => name),
    ...listing.queries.map(({ id, state, queryString }) => `${id} ${state} ${queryString}`),
  ]
  const wanted = [
    ...INPUT_TOPICS.map((topic) => topic.toUpperCase()),
    ...views,
    ...queries
      .filter(({ state }) => state !== 'ENDED')
      .map(({ id, state, statement }) => `${id} ${state} ${statement}`),
  ]
  const [foundText, wantedText] = [found, wanted].map((lines) => lines.sort().join('\n'))
  return foundText === wantedText ? undefined : `${server.node.name} lists\n${foundText}\ninstead of\n${wantedText}`
}

/** Reads a table with a pull query, which collects the rows from the stores of all servers. */
export async function pullRows(server: SqlNode, { view }: QueryModel): Promise<ResultRow[]> {
  const key = view.kind === 'WINDOWS' ? "account + '@' + CAST(WINDOWSTART AS STRING)" : 'region'
  const rows = await server.runQuery({ text: `SELECT ${key}, n, total FROM ${view.name};` })
  return rows.map(([key, N, TOTAL]) => ({ key: String(key), value: { N, TOTAL } }))
}

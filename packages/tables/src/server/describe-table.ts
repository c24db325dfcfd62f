import type { Client } from '@ottla/client'
import type { TableDescription, TableSummary } from '@ottla/operations'
import { currentSchemaOf, headOf, type IcebergType, specOf, type TableMetadata } from '../format/metadata.ts'
import {
  DEAD_LETTERS_PROPERTY,
  findPurgeProblem,
  type Incident,
  MODE_PROPERTY,
  readProgress,
} from '../format/progress.ts'
import type { Connector } from './table-connectors.ts'

/** A table has no metadata before its first record, and no connector after that was deleted. */
export interface FoundTable {
  readonly name: string
  readonly topics: readonly string[]
  readonly metadata: TableMetadata | undefined
  readonly connector: Connector | undefined
  /** Whether the connector's schema registry differs from the one that a new table would get. */
  readonly hasOtherRegistry: boolean
  /** Why the connectors are unknown. */
  readonly connectProblem: string | undefined
}

/** How an engine reaches the catalog. */
export interface ReaderAccess {
  readonly uri: string
  readonly warehouse: string | undefined
  readonly hasLogins: boolean
}

/** A task waits for an unreachable registry without failing, so its state does not show this cause of lag. */
const OTHER_REGISTRY =
  'the table uses another schema registry than this server; if the registry has moved, delete the table without purging it, and create it again'

export async function summarizeTable(table: FoundTable, client: Client): Promise<TableSummary> {
  const { name, topics, metadata, connector, connectProblem } = table
  const head = metadata && headOf(metadata)
  const total = (what: string) => Number(head?.summary?.[`total-${what}`] ?? 0)
  const hasFailed = connector?.status.tasks.some(({ state }) => state === 'FAILED')
  return {
    name,
    topics,
    state: hasFailed ? 'FAILED' : (connector?.status.connector.state ?? (connectProblem ? 'UNKNOWN' : 'DETACHED')),
    mode: metadata?.properties?.[MODE_PROPERTY] ?? null,
    rows: total('records') - total('position-deletes'),
    sizeBytes: total('files-size'),
    lag: await measureLag(table, client),
    rejectedCount: (metadata && readProgress(metadata).rejectedCount) ?? 0,
    committedMs: head?.['timestamp-ms'] ?? null,
  }
}

export async function describeTable(
  table: FoundTable,
  client: Client,
  access: ReaderAccess,
): Promise<TableDescription> {
  const { metadata, connector, connectProblem } = table
  const schema = metadata && currentSchemaOf(metadata)
  const { lastRejection, gaps = [] } = metadata ? readProgress(metadata) : {}
  const states = connector ? [connector.status.connector, ...connector.status.tasks] : []
  const format = ({ timestampMs, message }: Incident) => `${new Date(timestampMs).toISOString()}: ${message}`
  const summary = await summarizeTable(table, client)
  return {
    ...summary,
    connector: connector?.info.name ?? null,
    location: metadata?.location ?? null,
    columns: (schema?.fields ?? []).map(({ name, type, required }) => ({
      name,
      type: formatType(type),
      isRequired: required,
    })),
    partitionedBy: metadata ? describePartitioning(metadata) : [],
    errors: [
      ...[connectProblem, findPurgeProblem(table.name, metadata)].flatMap((problem) => problem ?? []),
      ...states.flatMap(({ trace }) => (trace ? summarizeTrace(trace) : [])),
      ...(table.hasOtherRegistry && summary.lag ? [OTHER_REGISTRY] : []),
      ...(lastRejection ? [`last rejected record, ${format(lastRejection)}`] : []),
      ...gaps.map((gap) => `gap, ${format(gap)}`),
    ],
    advice: findAdvice(connector),
    readers: buildReaderCode(table.name, access),
  }
}

/** An error may quote a record, so only these exact settings count as its advice. */
const ADVICE = /(?<=[Ss]et )tables\.on\.(error=table|gap=(continue|keep-offsets))\b/g

export function findAdvice(connector: Connector | undefined): string[] {
  const failed = connector?.status.tasks.filter(({ state }) => state === 'FAILED') ?? []
  return [...new Set(failed.flatMap(({ trace }) => trace?.match(ADVICE) ?? []))]
}

export function describePartitioning(metadata: TableMetadata): string[] {
  const schema = currentSchemaOf(metadata)
  return specOf(metadata).fields.map((field) => `${field.transform}(${findPath(schema, field['source-id'])})`)
}

/** Returns the messages of a stack trace, without the causes that an earlier message quotes. */
function summarizeTrace(trace: string): string {
  return trace
    .split('\n')
    .filter((line) => /^\S/.test(line))
    .reduce(
      (summary, line) => (summary.includes(line.replace(/^Caused by: \w+: /, '')) ? summary : `${summary} ${line}`),
      '',
    )
    .replace(/^ (PermanentError: )?/, '')
}

async function measureLag({ topics, metadata }: FoundTable, { admin }: Client): Promise<number | null> {
  if (metadata?.properties?.[DEAD_LETTERS_PROPERTY]) return 0
  const progress = metadata ? readProgress(metadata).topics : []
  let lag = 0
  for (const topic of topics) {
    const [described] = await admin.topics.describe([topic])
    if (described === undefined || described.error !== undefined) return null
    const offsets = progress.find((each) => each.topic === topic && each.topicId === described.id)?.offsets
    const find = (at: 'earliest' | 'latest') =>
      admin.partitions.offsets(
        described.partitions.map((_, partition) => ({ topic, partition, at })),
        { isolation: 'read-committed' },
      )
    const [starts, ends] = await Promise.all([find('earliest'), find('latest')])
    for (const [partition, end] of ends.entries()) {
      const start = starts[partition]!
      if (start.error !== undefined || end.error !== undefined) return null
      lag += Math.max(0, end.offset - (offsets?.[partition] ?? start.offset))
    }
  }
  return lag
}

function formatType(type: IcebergType): string {
  if (typeof type === 'string') return type
  if (type.type === 'list') return `list<${formatType(type.element)}>`
  if (type.type === 'map') return `map<${formatType(type.key)}, ${formatType(type.value)}>`
  return `struct<${type.fields.map((field) => `${field.name}: ${formatType(field.type)}`).join(', ')}>`
}

function findPath(type: IcebergType, id: number): string | undefined {
  for (const field of typeof type !== 'string' && type.type === 'struct' ? type.fields : []) {
    if (field.id === id) return field.name
    const inner = findPath(field.type, id)
    if (inner !== undefined) return `${field.name}.${inner}`
  }
  return undefined
}

function buildReaderCode(name: string, { uri, warehouse, hasLogins }: ReaderAccess): Record<string, string> {
  const quote = (text: string, mark = "'") => mark + text.replaceAll(mark, mark + mark) + mark
  const dot = name.lastIndexOf('.')
  const login = hasLogins ? "CLIENT_ID 'USER', CLIENT_SECRET 'PASSWORD'" : "AUTHORIZATION_TYPE 'none'"
  const properties = Object.entries({ uri, warehouse, credential: hasLogins && 'USER:PASSWORD' }).flatMap(
    ([key, value]) => (value ? `${key}=${JSON.stringify(value)}` : []),
  )
  return {
    DuckDB: `ATTACH ${quote(warehouse ?? '')} AS lake (TYPE iceberg, ENDPOINT ${quote(uri)}, ${login});
SELECT * FROM lake.${quote(name.slice(0, dot), '"')}.${quote(name.slice(dot + 1), '"')};`,
    PyIceberg: `from pyiceberg.catalog import load_catalog
load_catalog("lake", ${properties.join(', ')}).load_table(${JSON.stringify(name)}).scan().to_arrow()`,
  }
}

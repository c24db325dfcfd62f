import { HttpError } from '@ottla/http-server'
import { messageOf, splitList } from '@ottla/platform'
import type { GapListing } from '@ottla/platform/gaps'
import { BuiltInCatalog } from '../catalog/built-in-catalog.ts'
import type { Catalog, TableName } from '../catalog/catalog.ts'
import type { StringMap, TableMetadata } from '../format/metadata.ts'
import { parsePartitionTerms } from '../format/partition-terms.ts'
import { findPurgeProblem, MODE_PROPERTY, ROW_SETTINGS_PROPERTY } from '../format/progress.ts'
import { defaultTableOf } from '../sink/sink-config.ts'
import { describePartitioning, type FoundTable, findAdvice } from './describe-table.ts'
import { buildConnectorSettings, type NewTableRequest } from './new-table.ts'
import type { Connector, TableConnectors } from './table-connectors.ts'
import { listTopics, type Viewer } from './viewer.ts'

/** The connector that this server creates for a table has the table's name after this prefix. */
const CONNECTOR_PREFIX = 'table-'
const REGISTRY_URL = 'value.converter.schema.registry.url'

interface KnownConnectors {
  readonly all: ReadonlyMap<string, Connector>
  readonly problem?: string
}

/** Finds, creates and deletes tables. It keeps no state: a table is an entry in the catalog, a connector, or both. */
export class TableAdmin {
  readonly #catalog: Catalog
  readonly #connectors: TableConnectors
  readonly #defaults: StringMap

  constructor(catalog: Catalog, connectors: TableConnectors, defaults: StringMap) {
    this.#catalog = catalog
    this.#connectors = connectors
    this.#defaults = defaults
  }

  async *list(user: Viewer): AsyncGenerator<FoundTable> {
    const connectors = await this.#listConnectors(user)
    if (!(this.#catalog instanceof BuiltInCatalog) && connectors.problem) throw new HttpError(503, connectors.problem)
    for (const name of await this.#listNames(connectors)) {
      const table = await this.#load(name, connectors)
      if (table !== undefined && (await user.mayRead(table.topics))) yield table
    }
  }

  /** Accepts a full name, a name in the default namespace, or the topic after which a table was named. */
  async find(user: Viewer, given: string): Promise<FoundTable> {
    const connectors = await this.#listConnectors(user)
    const fullName = given.includes('.') ? given : `default.${given}`
    for (const name of new Set([fullName, defaultTableOf(given)])) {
      const table = await this.#load(name, connectors)
      // The topics a.b, a-b and a_b have the same default table, and a purge must not delete that of another topic.
      if (name !== fullName && !table?.topics.some((topic) => given === topic || given === `${topic}_dlq`)) continue
      if (table !== undefined && (await user.mayRead(table.topics))) return table
    }
    throw new HttpError(404, `there is no table ${given}, or you may not read its topics`)
  }

  async create(user: Viewer, request: NewTableRequest) {
    const { topic } = request
    await user.requireManager()
    if (!(await user.mayRead([topic]))) throw new HttpError(403, `there is no topic ${topic}, or you may not read it`)
    const settings = await buildConnectorSettings(request, this.#defaults, user.client)
    const name = settings['iceberg.tables']!
    const connectors = { all: await this.#connectors.list(user) }
    const existing = await this.#load(name, connectors)
    // A table whose connector was deleted continues from its position, but never with another topic.
    if (existing?.connector || existing?.topics.some((other) => other !== topic))
      throw new HttpError(409, `the table ${name} exists; choose another name`)
    await this.#checkName(name, settings, connectors)
    if (existing?.metadata) checkResumable(name, existing.metadata, request, settings)
    const [described] = await user.client.admin.topics.describe([topic])
    await this.#connectors.create(user, CONNECTOR_PREFIX + name, settings)
    return { name, connector: CONNECTOR_PREFIX + name, hasTopic: !described!.error, isResumed: existing !== undefined }
  }

  /** Returns the settings with which any other sink writes to this catalog. They can have the store's credentials. */
  async listSinkSettings(user: Viewer): Promise<StringMap> {
    await user.requireManager()
    return this.#defaults
  }

  /** Restarts the failed tasks of a table. `advice` is one of the settings that their error offers. */
  async retry(user: Viewer, given: string, advice?: string) {
    await user.requireManager()
    const { name, connector, connectProblem } = await this.find(user, given)
    if (connectProblem !== undefined) throw new HttpError(503, connectProblem)
    if (connector === undefined) throw new HttpError(409, `${name} has no connector; create the table again`)
    const writer = connector.info.name
    if (advice === undefined) {
      await this.#connectors.restartFailed(user, writer)
      return { name }
    }
    if (!findAdvice(connector).includes(advice))
      throw new HttpError(409, `no current error of ${name} advises ${advice}`)
    if (writer !== CONNECTOR_PREFIX + name)
      throw new HttpError(409, `the connector ${writer} may write other tables too; change the setting there`)
    const settings = { ...connector.info.config, ...Object.fromEntries([advice.split('=')]) }
    await this.#checkName(name, settings, { all: await this.#connectors.list(user) })
    await this.#connectors.reconfigure(user, writer, settings)
    return { name }
  }

  /** A connector's gaps can name any of its topics, so they need the permission to see connectors too. */
  async listGaps(user: Viewer): Promise<(GapListing & { readonly table: string })[]> {
    if (!(await user.mayOnCluster('describe-configs')))
      throw new HttpError(403, 'gaps need the permission DescribeConfigs on the cluster, together with Describe')
    const byWriter = new Map<string, WrittenTable[]>()
    for await (const { name, topics, connector, connectProblem } of this.list(user)) {
      if (connectProblem !== undefined) throw new HttpError(503, connectProblem)
      const writer = connector?.info.name
      if (writer === undefined) continue
      if (!byWriter.has(writer)) byWriter.set(writer, [])
      byWriter.get(writer)!.push({ name, topics })
    }
    const gaps = []
    for (const [writer, tables] of byWriter)
      for (const gap of await this.#connectors.listGaps(user, writer))
        gaps.push({ ...gap, table: findTableOfGap(gap, tables).name })
    return gaps
  }

  async acknowledgeGap(user: Viewer, given: string, id: string): Promise<void> {
    await user.requireManager()
    const { name, connector, connectProblem } = await this.find(user, given)
    if (connectProblem !== undefined) throw new HttpError(503, connectProblem)
    if (connector === undefined) throw new HttpError(404, `${name} has no connector, and so no gaps`)
    await this.#connectors.acknowledgeGap(user, connector.info.name, id)
  }

  async delete(user: Viewer, given: string, purges: boolean) {
    await user.requireManager()
    const { name, connector, connectProblem } = await this.find(user, given)
    if (connectProblem !== undefined) throw new HttpError(503, connectProblem)
    const purged = purges && this.#catalog instanceof BuiltInCatalog ? this.#catalog : undefined
    if (purges && !purged)
      throw new HttpError(400, 'only tables of the built-in catalog can be purged; drop this one in its catalog')
    const writer = connector?.info.name
    if (writer !== undefined) {
      if (writer !== CONNECTOR_PREFIX + name)
        throw new HttpError(409, `${name} is written by the connector ${writer}; delete that first`)
      if (purges) await this.#connectors.stop(user, writer)
      await this.#connectors.delete(user, writer)
    }
    await purged?.purgeTable(parseName(name))
    return { name, isPurged: purges }
  }

  async #listNames(connectors: KnownConnectors): Promise<string[]> {
    const stored = this.#catalog instanceof BuiltInCatalog ? await this.#catalog.listNames() : []
    const names = [
      ...stored.map(({ namespace, name }) => [...namespace, name].join('.')),
      ...[...connectors.all.keys()]
        .filter((name) => name.startsWith(CONNECTOR_PREFIX))
        .map((name) => name.slice(CONNECTOR_PREFIX.length)),
    ]
    return [...new Set(names.sort())]
  }

  async #checkName(name: string, settings: StringMap, connectors: KnownConnectors): Promise<void> {
    const names = await this.#listNames(connectors)
    if (!names.includes(name) && names.some((other) => other.toLowerCase() === name.toLowerCase()))
      throw new HttpError(
        409,
        `${name} differs from another table only in case, which most engines ignore; choose another name`,
      )
    const settingsOf = (table: string) =>
      table === name ? settings : connectors.all.get(CONNECTOR_PREFIX + table)?.info.config
    for (const owner of [name, name.replace(/_dlq$/, '')]) {
      if (settingsOf(owner)?.['tables.on.error'] === 'table' && settingsOf(`${owner}_dlq`))
        throw new HttpError(
          409,
          `${owner}_dlq cannot hold both a topic and the dead letters of ${owner}; choose another name`,
        )
    }
  }

  async #load(name: string, { all, problem }: KnownConnectors): Promise<FoundTable | undefined> {
    if (!/^[^.]+(\.[^.]+)+$/.test(name)) return undefined
    const metadata = (await this.#catalog.loadTable(parseName(name)))?.metadata
    const own = all.get(CONNECTOR_PREFIX + name)
    if (metadata === undefined && own === undefined) return undefined
    const topics = [...new Set([...(metadata ? listTopics(metadata) : []), ...splitList(own?.info.config.topics)])]
    const registries = [own?.info.config[REGISTRY_URL], this.#defaults[REGISTRY_URL]]
    return {
      name,
      topics,
      metadata,
      connector: own ?? all.get(metadata?.properties?.['ottla.connector'] ?? ''),
      hasOtherRegistry: registries.every(Boolean) && registries[0] !== registries[1],
      connectProblem: problem,
    }
  }

  async #listConnectors(user: Viewer): Promise<KnownConnectors> {
    const unknown = (reason: string) => ({
      all: new Map(),
      problem: `the state of the connectors is unknown: ${reason}`,
    })
    if (!(await user.mayOnCluster('describe-configs')))
      return unknown('it needs the permission DescribeConfigs on the cluster, together with Describe')
    return this.#connectors.list(user).then(
      (all) => ({ all }),
      (error) => unknown(messageOf(error)),
    )
  }
}

type WrittenTable = Pick<FoundTable, 'name' | 'topics'>

/** A subject can be a table, a topic or a partition. Any other gap is listed under the connector's first table. */
function findTableOfGap({ subject }: GapListing, tables: readonly WrittenTable[]): WrittenTable {
  const findReader = (topic: string) => tables.find(({ topics }) => topics.includes(topic))
  return (
    tables.find(({ name }) => name === subject) ??
    findReader(subject) ??
    findReader(subject.replace(/-\d+$/, '')) ??
    tables[0]!
  )
}

function checkResumable(
  name: string,
  metadata: TableMetadata,
  { mode = 'auto', partitionBy }: NewTableRequest,
  settings: StringMap,
): void {
  const problem = findPurgeProblem(name, metadata)
  if (problem !== undefined) throw new HttpError(409, problem)
  // Without its ID columns, a table would replace other rows. Without a transform, it could expose a masked field.
  const omitted = splitList(metadata.properties?.[ROW_SETTINGS_PROPERTY]).filter((setting) => !(setting in settings))
  if (omitted.length > 0)
    throw new HttpError(
      409,
      `the table ${name} was written with ${omitted.join(' and ')}; pass each again with --set, with its earlier value or a new one, which can be empty for a list`,
    )
  const conflict = (property: string) =>
    new HttpError(409, `the table ${name} has ${property}, which cannot be changed; purge it, or choose another name`)
  const storedMode = metadata.properties?.[MODE_PROPERTY] ?? mode
  if (mode !== 'auto' && mode !== storedMode) throw conflict(`the mode ${storedMode}`)
  if (partitionBy === undefined) return
  const wanted = parsePartitionTerms(partitionBy)?.map(({ transform, column }) => `${transform}(${column})`)
  if (wanted && wanted.join() !== describePartitioning(metadata).join()) throw conflict('another partitioning')
}

function parseName(name: string): TableName {
  const parts = name.split('.')
  return { namespace: parts.slice(0, -1), name: parts.at(-1)! }
}

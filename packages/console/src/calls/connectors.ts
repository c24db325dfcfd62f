import { HttpError } from '@ottla/http-server'
import { expandAllUnits } from '@ottla/operations'
import { describeSyncTables, listAllTables } from '@ottla/operations/internal/sync-tables'
import { parseSyncName } from '@ottla/operations/internal/work-problems'
import { ConnectApi, type ConnectorStatus } from '@ottla/platform/internal/connect-api'
import { z } from 'zod'
import { loginHeaders } from '../access/authorization.ts'
import { fetchJson } from '../fetch-json.ts'
import { type CallContext, call, listing, pageOf, pathName, whole } from './call.ts'
import { clusterPermissions } from './cluster-permissions.ts'
import { type Definition, listProblems, toFormFields, type Validation } from './connector-form.ts'
import { type ConnectorSettings, parseSettings, withoutSecrets, withSecretsOf } from './connector-settings.ts'

/**
 * Returns a client that calls Connect on the user's behalf. A connector runs with its worker's permissions, and
 * Connect often has no authentication, so the user needs the corresponding config permission on the cluster.
 */
export async function connectFor(
  { connectUrl, client, credentials }: CallContext,
  needed: 'describe-configs' | 'alter-configs',
) {
  if (connectUrl === undefined) throw new HttpError(404, 'The console was started without Kafka Connect')
  if (!(await clusterPermissions(client)).includes(needed)) {
    throw new HttpError(403, `This needs the permission ${needed} on the cluster, together with describe`)
  }
  const headers = loginHeaders(credentials)
  return new ConnectApi((method, path, body) =>
    fetchJson('Kafka Connect', connectUrl.replace(/\/$/, '') + path, {
      method,
      headers: body ? { ...headers, 'content-type': 'application/json' } : headers,
      body: body ? JSON.stringify(body) : null,
    }),
  )
}

/**
 * Combines the states of a connector and its tasks. Connect reports a connector as RUNNING even if all its tasks have
 * failed.
 */
function healthOf({ connector, tasks }: ConnectorStatus): string {
  const failed = tasks.filter(({ state }) => state === 'FAILED').length
  if (failed === 0 || connector.state === 'FAILED') return connector.state
  return failed === tasks.length ? 'FAILED' : 'DEGRADED'
}

async function listConnectors(context: CallContext) {
  const connect = await connectFor(context, 'describe-configs')
  const all = await connect.list(['status'], 'lag')
  return Object.values(all).map(({ status }) => {
    const { name, type, connector, tasks } = status
    const failed = tasks.filter(({ state }) => state === 'FAILED').length
    const { state, worker_id: worker, lag_ms: lagMs } = connector
    return { name, type, state, health: healthOf(status), worker, tasks: tasks.length, failed, lagMs }
  })
}

export const connectorReads = {
  /** Lists the connectors that have failed or have failed tasks. It is empty for a user who may not see connectors. */
  'failed-connectors': call({}, async (context) => {
    if (context.connectUrl === undefined) return []
    if (!(await clusterPermissions(context.client)).includes('describe-configs')) return []
    const failing = (await listConnectors(context)).filter(({ state, failed }) => state === 'FAILED' || failed > 0)
    return failing.sort((a, b) => a.name.localeCompare(b.name))
  }),

  /** Returns the fields of the form for a plug-in's settings. */
  'connector-form': call({ plugin: pathName }, async (context, { plugin }) => {
    const connect = await connectFor(context, 'describe-configs')
    // Only validation reports the recommended values. Some Kafka versions validate a sink only if it has topics.
    const blank = { 'connector.class': plugin, name: 'new', topics: 'topic' }
    try {
      return toFormFields((await connect.validate<Validation>(plugin, blank, { warnings: false })).configs)
    } catch (error) {
      // A plug-in may throw when it validates empty settings. Its definitions are still available.
      if (!(error instanceof HttpError)) throw error
      const definitions = await connect.definitions<Definition>(plugin)
      return toFormFields(definitions.map((definition) => ({ definition, value: null })))
    }
  }),

  connectors: call(listing, async (context, query) => {
    const rows = await listConnectors(context)
    return pageOf(rows, { ...query, sort: query.sort || 'name' }, (row) => `${row.name} ${row.state} ${row.health}`)
  }),

  connector: call({ name: pathName }, async (context, { name }) => {
    const connect = await connectFor(context, 'describe-configs')
    const [status, config] = await Promise.all([
      connect.status(name, 'lag').catch(orUnassigned(name)),
      connect.config(name),
    ])
    return {
      ...status,
      health: healthOf(status),
      sync: parseSyncName(name)?.name,
      settings: Object.entries(withoutSecrets(config)).map(([setting, value]) => ({ setting, value })),
    }
  }),

  'sync-tables': call({ name: pathName }, async (context, { name }) =>
    listAllTables(await describeSyncTables(await connectFor(context, 'describe-configs'), context.client, name)),
  ),

  'connector-plugins': call({}, async (context) => {
    const connect = await connectFor(context, 'describe-configs')
    const plugins = await connect.plugins()
    const shorten = (name: string) => name.split('.').at(-1)!
    // Plug-ins of different vendors may have the same short name, so those keep their full names.
    const isUnique = (name: string) => plugins.filter((other) => shorten(other.class) === shorten(name)).length === 1
    const rows = plugins.map(({ class: name, type }) => ({ name, title: isUnique(name) ? shorten(name) : name, type }))
    return rows.sort((a, b) => shorten(a.name).localeCompare(shorten(b.name)))
  }),
}

/** A new connector has settings a moment before it has a status. */
function orUnassigned(name: string) {
  return (error: unknown): ConnectorStatus => {
    if (!(error instanceof HttpError && error.statusCode === 404)) throw error
    return { name, type: 'unknown', connector: { state: 'UNASSIGNED', worker_id: '' }, tasks: [] }
  }
}

const settings = z.string().max(1_000_000)
const audited = <Input extends { settings: string }>(input: Input) => ({
  ...input,
  settings: withoutSecrets(parseSettings(input.settings)),
})

/** A new connector. `fields` has the values of the form, and `settings` has any others as properties or JSON. */
const newConnector = {
  name: z.string().optional(),
  plugin: z.string().optional(),
  fields: z.record(z.string(), z.string()).optional(),
  settings,
}
type NewConnector = z.output<z.ZodObject<typeof newConnector>>

/** Only the names of the fields are audited, because a plug-in may declare a setting of any name as a password. */
const auditedWithFields = ({ fields, ...input }: NewConnector) => ({
  ...audited(input),
  ...(fields && { fields: Object.keys(fields) }),
})

/** The settings may include the connector's name and class. An explicit `name` takes precedence. */
function buildConfig({
  name: named,
  plugin,
  fields = {},
  settings,
}: NewConnector): ConnectorSettings & { name: string } {
  const given = withSecretsOf({}, { ...expandAllUnits(fields), ...parseSettings(settings) })
  const name = (named || given.name)?.trim()
  if (!name) throw new HttpError(400, 'The connector needs a name')
  return { ...(plugin && { 'connector.class': plugin }), ...given, name: pathName.parse(name) }
}

export const connectorChanges = {
  /**
   * Validates a new connector's settings, and creates nothing. It counts as a change because a plug-in may connect to
   * the hosts in the settings, and because passwords must not be sent in a URL.
   */
  'check-connector': call(
    newConnector,
    async (context, input) => {
      const connect = await connectFor(context, 'alter-configs')
      const config = buildConfig(input)
      const plugin = config['connector.class']
      if (!plugin) throw new HttpError(400, 'Choose a plug-in, or set connector.class')
      const validation = await connect.validate<Validation>(pathName.parse(plugin), config)
      const warnings = validation.warnings?.map(({ setting, message }) => ({ setting, message })) ?? []
      return { problems: listProblems(validation), ...(warnings.length > 0 && { warnings }) }
    },
    auditedWithFields,
  ),

  'create-connector': call(
    newConnector,
    async (context, input) => {
      const connect = await connectFor(context, 'alter-configs')
      const config = buildConfig(input)
      await connect.create(config.name, config)
      return { name: config.name }
    },
    auditedWithFields,
  ),

  /** Replaces all of a connector's settings. A setting that is still hidden keeps its value. */
  'edit-connector': call(
    { name: pathName, settings },
    async (context, { name, settings }) => {
      const connect = await connectFor(context, 'alter-configs')
      await connect.configure(name, withSecretsOf(await connect.config(name), parseSettings(settings)))
    },
    audited,
  ),

  'change-connector': call(
    { name: pathName, action: z.enum(['pause', 'resume', 'restart', 'delete']) },
    async (context, { name, action }) => {
      const connect = await connectFor(context, 'alter-configs')
      await (action === 'restart' || action === 'delete' ? connect[action](name) : connect.setState(name, action))
    },
  ),

  'restart-task': call({ name: pathName, task: whole }, async (context, { name, task }) => {
    const connect = await connectFor(context, 'alter-configs')
    await connect.restartTask(name, task)
  }),
}

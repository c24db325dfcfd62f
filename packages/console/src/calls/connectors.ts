import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { loginHeaders } from '../access/authorization.ts'
import { fetchJson } from '../fetch-json.ts'
import { type CallContext, call, listing, pageOf, pathName, whole } from './call.ts'
import { clusterPermissions } from './cluster-permissions.ts'
import { type ConnectorSettings, parseSettings, withoutSecrets, withSecretsOf } from './connector-settings.ts'

export interface ConnectState {
  readonly state: string
  readonly worker_id: string
  readonly trace?: string
}

interface ConnectorStatus {
  readonly name: string
  readonly type: string
  readonly connector: ConnectState
  readonly tasks: readonly (ConnectState & { readonly id: number })[]
}

/**
 * Returns a function that calls Connect on the user's behalf. A connector runs with its worker's permissions, and
 * Connect often has no authentication, so the user needs the corresponding config permission on the cluster.
 */
async function connectFor(
  { connectUrl, client, credentials }: CallContext,
  needed: 'describe-configs' | 'alter-configs',
) {
  if (connectUrl === undefined) throw new HttpError(404, 'The console was started without Kafka Connect')
  if (!(await clusterPermissions(client)).includes(needed)) {
    throw new HttpError(403, `This needs the right ${needed} on the cluster`)
  }
  const headers = loginHeaders(credentials)
  return <T>(method: string, path: string, body?: object) =>
    fetchJson<T>('Kafka Connect', connectUrl.replace(/\/$/, '') + path, {
      method,
      headers: body ? { ...headers, 'content-type': 'application/json' } : headers,
      body: body ? JSON.stringify(body) : null,
    })
}

const pathOf = (name: string) => `/connectors/${encodeURIComponent(name)}`

export const connectorReads = {
  connectors: call(listing, async (context, query) => {
    const ask = await connectFor(context, 'describe-configs')
    const all = await ask<Record<string, { status: ConnectorStatus }>>('GET', '/connectors?expand=status')
    const rows = Object.values(all).map(({ status: { name, type, connector, tasks } }) => {
      const failed = tasks.filter(({ state }) => state === 'FAILED').length
      return { name, type, state: connector.state, worker: connector.worker_id, tasks: tasks.length, failed }
    })
    return pageOf(rows, { ...query, sort: query.sort || 'name' }, (row) => `${row.name} ${row.state}`)
  }),

  connector: call({ name: pathName }, async (context, { name }) => {
    const ask = await connectFor(context, 'describe-configs')
    const [status, config] = await Promise.all([
      ask<ConnectorStatus>('GET', `${pathOf(name)}/status`).catch(orUnassigned(name)),
      ask<ConnectorSettings>('GET', `${pathOf(name)}/config`),
    ])
    return {
      ...status,
      settings: Object.entries(withoutSecrets(config)).map(([setting, value]) => ({ setting, value })),
    }
  }),

  'connector-plugins': call({}, async (context) => {
    const ask = await connectFor(context, 'describe-configs')
    const plugins = await ask<{ class: string; type: string }[]>('GET', '/connector-plugins')
    const rows = plugins.map(({ class: name, type }) => ({ name, title: name.split('.').at(-1)!, type }))
    return rows.sort((a, b) => a.title.localeCompare(b.title))
  }),
}

/** A new connector has settings a moment before it has a status. */
function orUnassigned(name: string) {
  return (error: unknown): ConnectorStatus => {
    if (!(error instanceof HttpError && error.statusCode === 404)) throw error
    return { name, type: 'unknown', connector: { state: 'UNASSIGNED', worker_id: '' }, tasks: [] }
  }
}

const connectorActions = {
  pause: ['PUT', '/pause'],
  resume: ['PUT', '/resume'],
  restart: ['POST', '/restart?includeTasks=true'],
  delete: ['DELETE', ''],
} as const

const settings = z.string().max(1_000_000)
const audited = <Input extends { settings: string }>(input: Input) => ({
  ...input,
  settings: withoutSecrets(parseSettings(input.settings)),
})

export const connectorChanges = {
  /** Creates a connector. The settings may include its name and class; an explicit `name` takes precedence. */
  'create-connector': call(
    { name: z.string().optional(), plugin: z.string().optional(), settings },
    async (context, input) => {
      const ask = await connectFor(context, 'alter-configs')
      const given = withSecretsOf({}, parseSettings(input.settings))
      const name = (input.name || given.name)?.trim()
      if (!name) throw new HttpError(400, 'The connector needs a name')
      const config = { ...(input.plugin && { 'connector.class': input.plugin }), ...given, name }
      await ask('POST', '/connectors', { name: pathName.parse(name), config })
      return { name }
    },
    audited,
  ),

  /** Replaces all of a connector's settings. A setting that is still hidden keeps its value. */
  'edit-connector': call(
    { name: pathName, settings },
    async (context, { name, settings }) => {
      const ask = await connectFor(context, 'alter-configs')
      const path = `${pathOf(name)}/config`
      await ask('PUT', path, withSecretsOf(await ask<ConnectorSettings>('GET', path), parseSettings(settings)))
    },
    audited,
  ),

  'change-connector': call(
    { name: pathName, action: z.enum(['pause', 'resume', 'restart', 'delete']) },
    async (context, { name, action }) => {
      const ask = await connectFor(context, 'alter-configs')
      const [method, path] = connectorActions[action]
      await ask(method, pathOf(name) + path)
    },
  ),

  'restart-task': call({ name: pathName, task: whole }, async (context, { name, task }) => {
    const ask = await connectFor(context, 'alter-configs')
    await ask('POST', `${pathOf(name)}/tasks/${task}/restart`)
  }),
}

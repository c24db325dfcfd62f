import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import type { PlaceOffset } from '../define/connector.ts'
import type { Herder, PutOptions } from '../worker/herder.ts'
import type { GivenProperties } from '../worker/validation/validation.ts'
import * as results from './results.ts'
import { isTrue, parseBody, type RestRequest, RestResponse, type Route, route, scalar, settingsBody } from './route.ts'

const createBody = z.object({
  name: scalar.nullish(),
  config: settingsBody,
  initial_state: z
    .string()
    .toUpperCase()
    .pipe(z.enum(['RUNNING', 'PAUSED', 'STOPPED']))
    .nullish(),
})
const position = z.record(z.string(), z.unknown()).nullable().default(null)
const offsetsBody = z.strictObject({
  offsets: z.array(z.strictObject({ partition: position, offset: position })).min(1),
})

const statusQuery = z.object({ lag: z.boolean().optional(), health: z.boolean().optional() })
const listQuery = statusQuery.extend({ expand: z.array(z.enum(['status', 'info'])).optional() })
const gapsQuery = z.object({ stoppedTables: z.boolean().optional() })
const restartQuery = z.object({ includeTasks: z.boolean(), onlyFailed: z.boolean() }).partial()

const ONE = '/connectors/{name}'
const changing = { body: settingsBody, result: results.connector }
const restarting = { query: restartQuery, result: results.status, status: 202, otherStatuses: [204] }

export const connectorRoutes: readonly Route[] = [
  route('GET /connectors', 'List connectors', { query: listQuery, result: results.connectors }, list),
  route('POST /connectors', 'Create a connector', { body: createBody, result: results.connector, status: 201 }, create),
  route(`GET ${ONE}`, 'Get a connector', { result: results.connector }, ({ herder, name }) => herder.info(name)),
  route(`DELETE ${ONE}`, 'Delete a connector', {}, ({ herder, name }) => herder.deleteConnector(name)),
  route(
    `GET ${ONE}/config`,
    'Get a config',
    { result: results.config },
    ({ herder, name }) => herder.info(name).config,
  ),
  route(`PUT ${ONE}/config`, 'Create or replace a config', { ...changing, otherStatuses: [201] }, (request) =>
    put(request, parseBody(request, settingsBody), {}),
  ),
  route(`PATCH ${ONE}/config`, 'Change a config', changing, patch),
  route(`GET ${ONE}/status`, 'Get connector status', { query: statusQuery, result: results.status }, status),
  route(`GET ${ONE}/tasks`, 'List tasks', { result: results.tasks }, tasks),
  route(
    `GET ${ONE}/tasks/{task}/status`,
    'Get task status',
    { query: statusQuery, result: results.taskStatus },
    taskStatus,
  ),
  route(`POST ${ONE}/tasks/{task}/restart`, 'Restart a task', {}, (request) =>
    request.herder.restart(request.name, taskOf(request)),
  ),
  route(`POST ${ONE}/restart`, 'Restart a connector', restarting, restart),
  route(`PUT ${ONE}/pause`, 'Pause a connector', { status: 202 }, setState('PAUSED')),
  route(`PUT ${ONE}/resume`, 'Resume a connector', { status: 202 }, setState('STARTED')),
  route(`PUT ${ONE}/stop`, 'Stop a connector', {}, setState('STOPPED')),
  route(`GET ${ONE}/topics`, 'List active topics', { result: results.topics }, ({ herder, name }) => ({
    [name]: { topics: trackedTopics(herder).topicsOf(name) },
  })),
  route(`PUT ${ONE}/topics/reset`, 'Reset active topics', { status: 202 }, resetTopics),
  route(`GET ${ONE}/offsets`, 'Get offsets', { result: results.offsets }, async ({ herder, name }) => ({
    offsets: await herder.offsets(name),
  })),
  route(`PATCH ${ONE}/offsets`, 'Alter offsets', { body: offsetsBody, result: results.message }, (request) =>
    alterOffsets(request, parseBody(request, offsetsBody).offsets as PlaceOffset[]),
  ),
  route(`DELETE ${ONE}/offsets`, 'Reset offsets', { result: results.message }, (request) =>
    alterOffsets(request, undefined),
  ),
  route('GET /gaps', 'List all gaps', { result: results.gaps }, async ({ herder }) => ({ gaps: await herder.gaps() })),
  route(
    `GET ${ONE}/gaps`,
    'List gaps',
    { query: gapsQuery, result: results.gaps },
    async ({ herder, name, query }) => ({
      gaps: await (query.get('stoppedTables') === 'true' ? herder.stoppedTables(name) : herder.gaps(name)),
    }),
  ),
  route(`POST ${ONE}/gaps/{id}/acknowledge`, 'Acknowledge a gap', {}, ({ herder, name, id }) =>
    herder.acknowledgeGap(name, id),
  ),
]

function list({ herder, query }: RestRequest): unknown {
  const names = herder.connectorNames()
  const expand = query.getAll('expand')
  if (expand.length === 0) return names
  const entries = names.flatMap((name) => {
    const status = expand.includes('status') ? findStatus({ herder, query, name }) : undefined
    // Consoles expect a status in each entry, so omit a connector that has none yet.
    if (expand.includes('status') && status === undefined) return []
    return [[name, { status, info: expand.includes('info') ? herder.info(name) : undefined }]]
  })
  return Object.fromEntries(entries)
}

function create(request: RestRequest): Promise<RestResponse> {
  const { name, config, initial_state: state } = parseBody(request, createBody)
  const initialState = state === 'RUNNING' ? 'STARTED' : (state ?? undefined)
  return put({ ...request, name: (name ?? config.name ?? '').trim() }, config, { mustBeNew: true, initialState })
}

async function put({ herder, name }: RestRequest, config: GivenProperties, options: PutOptions): Promise<RestResponse> {
  checkName(name, config)
  // Browsers and most HTTP clients remove these segments from a URL. A connector that already has such a name keeps working.
  if ((name === '.' || name === '..') && !herder.connectorNames().includes(name))
    throw new HttpError(400, `A connector cannot be named "${name}", because a URL cannot refer to it`)
  const { info, isNew } = await herder.putConnector(name, config, { ...options, isStrict: true })
  return isNew ? new RestResponse(201, info, `/connectors/${encodeURIComponent(name)}`) : new RestResponse(200, info)
}

function patch(request: RestRequest): Promise<unknown> {
  const changes = parseBody(request, settingsBody)
  checkName(request.name, changes)
  return request.herder.patchConnector(request.name, changes)
}

function checkName(name: string, config: GivenProperties): void {
  if ((config.name ?? name) !== name)
    throw new HttpError(400, `The name in the config (${config.name}) is not that of the connector (${name})`)
}

/** The lag and the health are added only on request, because some clients reject fields that Kafka does not have. */
function findStatus({ herder, query, name }: Pick<RestRequest, 'herder' | 'query' | 'name'>) {
  const found = query.get('lag') === 'true' ? herder.statusWithLag(name) : herder.status(name)
  return found && query.get('health') === 'true' ? herder.withHealth(found) : found
}

function status({ herder, query, name }: RestRequest): unknown {
  return findStatus({ herder, query, name }) ?? notFound(`No status found for connector ${name}`)
}

function setState(state: Parameters<Herder['setTargetState']>[1]): Route['handle'] {
  return ({ herder, name }) => herder.setTargetState(name, state)
}

function tasks({ herder, name }: RestRequest): unknown {
  const configs = herder.parts.configs.state.taskConfigs(name)
  return herder.info(name).tasks.map((id) => ({ id, config: configs[id.task] }))
}

function taskStatus(request: RestRequest): unknown {
  const { name } = request
  const task = taskOf(request)
  return (
    findStatus(request)?.tasks.find(({ id }) => id === task) ?? notFound(`No status found for task ${name}-${task}`)
  )
}

async function restart({ herder, name, query }: RestRequest): Promise<unknown> {
  const options = { includeTasks: isTrue(query.get('includeTasks')), onlyFailed: isTrue(query.get('onlyFailed')) }
  if (options.includeTasks || options.onlyFailed) return herder.restartAll(name, options)
  await herder.restart(name)
  return new RestResponse(204)
}

function trackedTopics({ parts }: Herder) {
  if (!parts.config['topic.tracking.enable']) throw new HttpError(403, 'Topic tracking is disabled.')
  return parts.statuses
}

function resetTopics({ herder, name }: RestRequest): void {
  const store = trackedTopics(herder)
  if (!herder.parts.config['topic.tracking.allow.reset']) throw new HttpError(403, 'Topic tracking reset is disabled.')
  store.resetTopics(name)
}

async function alterOffsets(
  { herder, name }: RestRequest,
  offsets: readonly PlaceOffset[] | undefined,
): Promise<unknown> {
  const done = `offsets for this connector have been ${offsets === undefined ? 'reset' : 'altered'} successfully`
  const message = (await herder.alterOffsets(name, offsets))
    ? `The ${done}`
    : `The Connect framework-managed ${done}. Offsets that the connector keeps in another system are unchanged.`
  return { message }
}

function taskOf({ name, task }: RestRequest): number {
  return /^\d{1,9}$/.test(task) ? Number(task) : notFound(`Unknown task: ${name}-${task}`)
}

function notFound(message: string): never {
  throw new HttpError(404, message)
}

import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { isLevel } from '../worker/loggers.ts'
import * as results from './results.ts'
import { parseBody, type RestRequest, RestResponse, type Route, route } from './route.ts'

const levelBody = z.object({ level: z.string() })
const levelQuery = z.object({ scope: z.enum(['worker', 'cluster']).optional() })
/**
 * The maximum number of loggers. It bounds memory, because the worker keeps every logger name whose level a request
 * sets.
 */
const LOGGERS_MAX = 1_000

export const adminRoutes: readonly Route[] = [
  route('GET /admin/loggers', 'List log levels', { result: results.loggers }, ({ herder }) =>
    Object.fromEntries(herder.parts.loggers.levels),
  ),
  route('GET /admin/loggers/{name}', 'Get a log level', { result: results.logger }, levelOf),
  route(
    'PUT /admin/loggers/{name}',
    'Set a log level',
    { query: levelQuery, body: levelBody, result: results.names, otherStatuses: [204] },
    setLevel,
  ),
]

function levelOf({ herder, name }: RestRequest): unknown {
  const level = herder.parts.loggers.levels.get(name)
  if (level === undefined) throw new HttpError(404, `Logger ${name} not found.`)
  return level
}

async function setLevel(request: RestRequest): Promise<unknown> {
  const { name, query } = request
  const { loggers, configs } = request.herder.parts
  const { level } = parseBody(request, levelBody)
  if (!isLevel(level)) throw new HttpError(404, `invalid log level '${level}'.`)
  if (!loggers.levels.has(name) && loggers.levels.size >= LOGGERS_MAX)
    throw new HttpError(400, `A worker has at most ${LOGGERS_MAX} loggers`)
  if (query.get('scope')?.toLowerCase() !== 'cluster') return loggers.set(name, level)
  await configs.write([{ type: 'logger-cluster', name, level }])
  return new RestResponse(204)
}

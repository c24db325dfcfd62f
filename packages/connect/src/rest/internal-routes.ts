import { timingSafeEqual } from 'node:crypto'
import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { TASK_COUNT_MAX } from '../storage/config-record.ts'
import { parseBody, type RestRequest, type Route, route, scalar } from './route.ts'
import { ALGORITHM_HEADER, SIGNATURE_HEADER, sign } from './signature.ts'

const setting = scalar.nullable().transform((value) => value ?? undefined)
const tasksBody = z.array(z.record(z.string(), setting)).max(TASK_COUNT_MAX)

/** A follower sends the configs of all tasks of a connector in one request. */
const TASKS_BYTES_MAX = 16 * 1024 * 1024
/** Internal routes are authenticated by signature instead of credentials. */
const signed = { isPublic: true, bodyBytesMax: TASKS_BYTES_MAX }

/** The routes that followers call on the leader. */
export const internalRoutes: readonly Route[] = [
  route('POST /connectors/{name}/tasks', 'Store task configs', { ...signed, body: tasksBody }, async (request) =>
    (await leaderFor(request)).putTasks(request.name, parseBody(request, tasksBody)),
  ),
  route('PUT /connectors/{name}/fence', 'Fence zombie tasks', signed, async (request) =>
    (await leaderFor(request)).fence(request.name),
  ),
]

async function leaderFor(request: RestRequest) {
  verify(request)
  await request.herder.leader.demand()
  return request.herder.leader
}

function verify({ herder, headers, body }: RestRequest): void {
  const { distributed, membership, configs } = herder.parts
  if (distributed === undefined) throw new HttpError(400, 'A standalone worker takes no requests from other workers')
  if (!membership.isSessioned) return
  const { [SIGNATURE_HEADER]: signature, [ALGORITHM_HEADER]: algorithm } = headers
  if (typeof signature !== 'string' || typeof algorithm !== 'string')
    throw new HttpError(400, 'Internal request missing required signature')
  if (!distributed['inter.worker.verification.algorithms'].includes(algorithm)) {
    throw new HttpError(400, `The signature algorithm ${algorithm} is not in inter.worker.verification.algorithms`)
  }
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(signature)) throw new HttpError(400, 'The signature is not valid base64')
  const key = configs.state.sessionKey?.key
  if (key === undefined) throw new HttpError(503, 'This worker has no session key yet')
  const given = Buffer.from(signature, 'base64')
  const expected = sign(body, { key, algorithm })
  if (given.length !== expected.length || !timingSafeEqual(given, expected))
    throw new HttpError(403, 'Internal request contained invalid signature.')
}

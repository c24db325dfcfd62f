import { unescape as percentDecode } from 'node:querystring'
import { setTimeout as delay } from 'node:timers/promises'
import { ConnectApi } from '@ottla/platform/internal/connect-api'
import { HttpForwarder } from '@ottla/platform/node'
import { InputError, UsageError } from '../errors/report.ts'

export interface ConnectAccess {
  readonly url: string
  /** The credentials for the Connect REST API, as `user:password`. */
  readonly user?: string
  readonly token?: string
  readonly timeoutMs?: number
}

const TIMEOUT_MS = 100_000
const STARTING_WITHIN_MS = 15_000
const POLL_MS = 250
const WORKER = {
  name: 'a Connect worker',
  advice: 'use --url for another worker, or start one with ottla connect start',
}

/** A service has responded with an error. */
export class ServiceResponseError extends InputError {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export function connectApi(access: ConnectAccess, service = WORKER): ConnectApi {
  return new ConnectApi(async (method, path, body) =>
    JSON.parse((await requestService(service, access, `${method} ${path}`, JSON.stringify(body))) || '{}'),
  )
}

/** Sends one request to the REST API of an Ottla or Kafka Connect worker, and returns the response body. */
export function requestConnect(access: ConnectAccess, request: `${string} /${string}`, body?: string): Promise<string> {
  return requestService(WORKER, access, request, body)
}

/** Sends one request to a server that reports errors as Connect does. `advice` is shown if it cannot be reached. */
export async function requestService(...args: Parameters<typeof requestOnce>): Promise<string> {
  const endMs = performance.now() + Math.min(STARTING_WITHIN_MS, args[1].timeoutMs ?? TIMEOUT_MS)
  for (; ; await delay(POLL_MS)) {
    try {
      return await requestOnce(...args)
    } catch (error) {
      // A worker that is starting has done nothing with the request.
      const isStarting =
        error instanceof ServiceResponseError && error.status === 503 && /still starting/.test(error.message)
      if (!isStarting) throw error
      if (performance.now() >= endMs)
        throw new ServiceResponseError(503, `${error.message} It may be waiting for its brokers; see its log.`)
    }
  }
}

async function requestOnce(
  service: { readonly name: string; readonly advice: string },
  { url, user, token, timeoutMs = TIMEOUT_MS }: ConnectAccess,
  request: `${string} /${string}`,
  body?: string,
): Promise<string> {
  const [method = '', path = ''] = request.split(' ')
  const address = /^https?:\/\//i.test(url) ? url : `http://${url}`
  if (!URL.canParse(address)) throw new UsageError('--url is not a valid URL')
  const { origin, pathname, username, password } = new URL(address)
  const credentials = user ?? (username && percentDecode(`${username}:${password}`))
  const headers = {
    accept: 'application/json',
    'content-type': 'application/json',
    ...(token && { authorization: `Bearer ${token}` }),
    ...(credentials && { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` }),
  }
  const http = new HttpForwarder({ timeoutMs })
  const answer = await http
    .forward(origin, { method, url: pathname.replace(/\/$/, '') + path, headers, body: body ?? '' })
    .catch((cause: Error) => {
      throw new InputError(`${cause.message} (${service.advice})`, {
        cause,
      })
    })
    .finally(() => http.close())
  const text = answer.body.toString()
  if (answer.status === 401) throw new InputError(`${origin} needs a valid user and password (--user)`)
  if (text !== '' && !answer.headers['content-type']?.includes('json'))
    throw new InputError(`${origin} answered ${answer.status} without JSON; is it ${service.name}?`)
  if (answer.status < 300) return text
  throw new ServiceResponseError(
    answer.status,
    (JSON.parse(text || '{}') as { message?: string }).message ?? `${origin} answered ${answer.status}`,
  )
}

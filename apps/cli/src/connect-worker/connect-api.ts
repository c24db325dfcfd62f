import { unescape as percentDecode } from 'node:querystring'
import { HttpForwarder } from '@ottla/platform/node'
import { InputError, UsageError } from '../errors/report.ts'

export interface ConnectAccess {
  readonly url: string
  /** The credentials for the Connect REST API, as `user:password`. */
  readonly user?: string
  readonly token?: string
}

const TIMEOUT_MS = 100_000

/** Sends one request to the REST API of an Ottla or Kafka Connect worker, and returns the response body. */
export function requestConnect(access: ConnectAccess, request: `${string} /${string}`, body?: string): Promise<string> {
  const advice = 'use --url for another worker, or start one with ottla connect start'
  return requestService({ name: 'a Connect worker', advice }, access, request, body)
}

/** Sends one request to a server that reports errors as Connect does. `advice` is shown if it cannot be reached. */
export async function requestService(
  service: { readonly name: string; readonly advice: string },
  { url, user, token }: ConnectAccess,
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
  const http = new HttpForwarder({ timeoutMs: TIMEOUT_MS })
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
  throw new InputError(
    (JSON.parse(text || '{}') as { message?: string }).message ?? `${origin} answered ${answer.status}`,
  )
}

export async function readConnect<T>(...request: Parameters<typeof requestConnect>): Promise<T> {
  return JSON.parse(await requestConnect(...request)) as T
}

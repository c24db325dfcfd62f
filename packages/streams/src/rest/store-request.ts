import type { IncomingHttpHeaders } from 'node:http'
import { HttpError } from '@ottla/http-server'
import type { Call } from '@ottla/http-server/api'
import type { KeyRange, TimeRange } from '../query/queries.ts'
import type { RowKey } from '../state/rows/rows.ts'
import { rowKeyOf } from '../state/serde-store.ts'
import type { QueryableSpec } from '../state/store-builder.ts'
import type { ServedStore } from './options.ts'

export interface PublishedStore extends ServedStore, QueryableSpec {
  readonly name: string
  /** The topic name passed to the store's serdes. */
  readonly topic: string
}

/** A validated request for entries or changes of a store. */
export interface StoreRequest extends KeyRange<unknown>, TimeRange {
  readonly store: PublishedStore
  readonly key: unknown
  readonly asOf: number | undefined
  readonly limit: number
  readonly isStale: boolean
  /**
   * Limits the request to these partitions on this instance. Forwarded requests set it, so they are never forwarded
   * again.
   */
  readonly partitions: readonly number[] | undefined
  /** The request parameters, including the key, for forwarding. */
  readonly parameters: Readonly<Record<string, string>>
  readonly headers: IncomingHttpHeaders
}

const LIMIT_DEFAULT = 1000
const LIMIT_MAX = 10_000
const CHANGE_PARAMETERS = ['key', 'partitions']
const READ_PARAMETERS = [...CHANGE_PARAMETERS, 'order', 'limit', 'stale']
const parametersByKind = {
  keyValue: [...READ_PARAMETERS, 'lower', 'upper'],
  window: [...READ_PARAMETERS, 'lower', 'upper', 'from', 'to'],
  session: [...READ_PARAMETERS, 'lower', 'upper', 'from', 'to'],
  versioned: [...READ_PARAMETERS, 'asOf', 'from', 'to'],
}

export async function parseRequest(
  store: PublishedStore,
  call: Call,
  route: 'entries' | 'changes',
): Promise<StoreRequest> {
  const parameters = parametersOf(call, route === 'changes' ? CHANGE_PARAMETERS : parametersByKind[store.kind])
  const [fromMs, toMs, asOf] = ['from', 'to', 'asOf'].map((name) => parseTime(name, parameters[name]))
  if (fromMs !== undefined && toMs !== undefined && fromMs > toMs) throw new HttpError(400, 'from is later than to')
  if (parameters.key !== undefined && (parameters.lower ?? parameters.upper) !== undefined) {
    throw new HttpError(400, 'a key cannot be combined with lower or upper')
  }
  const limit = parameters.limit === undefined ? LIMIT_DEFAULT : parseInteger('limit', parameters.limit)
  if (limit < 1 || limit > LIMIT_MAX) throw new HttpError(400, `limit must be from 1 to ${LIMIT_MAX}, not ${limit}`)
  return {
    store,
    key: await parseKey(store, parameters.key),
    lower: await parseKey(store, parameters.lower),
    upper: await parseKey(store, parameters.upper),
    fromMs,
    toMs,
    asOf,
    limit,
    order: parseChoice('order', parameters.order, ['ascending', 'descending']),
    isStale: parseChoice('stale', parameters.stale, ['true', 'false']) === 'true',
    partitions: parameters.partitions?.split(',').map((text) => parseInteger('partitions', text)),
    parameters,
    headers: call.request.headers,
  }
}

export function keyBytesOf(store: PublishedStore, key: unknown): RowKey {
  return rowKeyOf(store.key, key, store.topic)
}

function parametersOf({ query, params }: Call, known: readonly string[]): Record<string, string> {
  const parameters: Record<string, string> = {}
  for (const [name, value] of Object.entries(query as object)) {
    if (!known.includes(name)) throw new HttpError(400, `${name} is not one of the parameters ${known.join(', ')}`)
    if (typeof value !== 'string') throw new HttpError(400, `the parameter ${name} is given more than once`)
    parameters[name] = value
  }
  const { key } = params
  return key === undefined ? parameters : { ...parameters, key }
}

async function parseKey(store: PublishedStore, text: string | undefined): Promise<unknown> {
  if (text === undefined) return undefined
  try {
    const key = store.parseKey === undefined ? text : store.parseKey(text)
    if (key === null || key === undefined) throw new TypeError('a key cannot be null')
    await store.key.serialize(key, { topic: store.topic, part: 'key' }, [])
    return key
  } catch (cause) {
    throw new HttpError(400, `"${text}" is not a valid key of the store ${store.name}: ${(cause as Error).message}`, {
      cause,
    })
  }
}

function parseInteger(name: string, text: string): number {
  if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text)
  throw new HttpError(400, `${name}: "${text}" is not a valid integer`)
}

/** An ISO 8601 date. A time of day must include a zone, because instances may run in different time zones. */
const ISO_TIME = /^\d{4}-\d\d-\d\d(T.+(Z|[+-]\d\d:\d\d))?$/

function parseTime(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (/^\d+$/.test(text)) return parseInteger(name, text)
  if (ISO_TIME.test(text) && !Number.isNaN(Date.parse(text))) return Date.parse(text)
  throw new HttpError(400, `${name}: "${text}" is neither epoch milliseconds nor an ISO 8601 time with a zone`)
}

function parseChoice<const T extends string>(
  name: string,
  text: string | undefined,
  choices: readonly T[],
): T | undefined {
  if (text === undefined || choices.includes(text as T)) return text as T | undefined
  throw new HttpError(400, `${name}: "${text}" is not one of ${choices.join(', ')}`)
}

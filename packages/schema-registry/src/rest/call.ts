import { HttpError } from '@ottla/http-server'
import type { Method } from '@ottla/http-server/api'
import type { Rights } from '../access/access.ts'

/** The parts of a request that a route handler receives. */
export interface Call {
  readonly params: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, unknown>>
  readonly body: Readonly<Record<string, unknown>>
  /** The user's permissions. If absent, everything is allowed. */
  readonly rights?: Rights
}

/** A route handler. A string result is a schema and is sent unchanged. Any other result is serialized as JSON. */
export type Route = (call: Call) => unknown

/** Route handlers, keyed by method and path, such as `GET /subjects/:subject`. */
export type Routes = Readonly<Record<string, Route>>

/** Splits a key of `Routes`. In it, `::` is a literal colon. */
export function parseRouteName(name: string): { method: Method; path: string } {
  const [method, path] = name.split(' ') as [Method, string]
  return { method, path: path.replace(/::|:(\w+)/g, (_, parameter?: string) => (parameter ? `{${parameter}}` : ':')) }
}

export function isSet(query: Call['query'], name: string): boolean {
  return query[name] === 'true'
}

/** Returns the values of a query parameter that may be repeated. */
export function listOf(given: unknown): readonly string[] {
  return (Array.isArray(given) ? given : [given ?? []].flat()).map(String)
}

/** Returns the slice of a list selected by the `offset` and `limit` query parameters. */
export function page<T>({ offset, limit }: Call['query'], list: readonly T[], limitDefault = -1): readonly T[] {
  const from = numberOf(offset, 0)
  const count = numberOf(limit, limitDefault)
  return count < 0 ? list.slice(from) : list.slice(from, from + count)
}

function numberOf(value: unknown, otherwise: number): number {
  if (value === undefined || value === '-1') return otherwise
  if (typeof value === 'string' && /^\d{1,9}$/.test(value)) return Number(value)
  throw new HttpError(400, `${String(value)} is not a valid offset or limit; use a non-negative integer`)
}

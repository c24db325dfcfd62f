import { HttpError } from '@ottla/http-server'
import type { Method } from '@ottla/http-server/api'
import type { Rights } from '../access/access.ts'

/** What a route gets of a request. */
export interface Call {
  readonly params: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, unknown>>
  readonly body: Readonly<Record<string, unknown>>
  /** What the user may do; everything where it is left out. */
  readonly rights?: Rights
}

/** Text is sent as it is: it is a schema. Everything else becomes JSON. */
export type Route = (call: Call) => unknown

/** By method and path, as `GET /subjects/:subject`. */
export type Routes = Readonly<Record<string, Route>>

/** Splits a key of `Routes`. In it, `::` is a literal colon. */
export function parseRouteName(name: string): { method: Method; path: string } {
  const [method, path] = name.split(' ') as [Method, string]
  return { method, path: path.replace(/::|:(\w+)/g, (_, parameter?: string) => (parameter ? `{${parameter}}` : ':')) }
}

export function isSet(query: Call['query'], name: string): boolean {
  return query[name] === 'true'
}

/** A parameter that may come several times. */
export function listOf(given: unknown): readonly string[] {
  return (Array.isArray(given) ? given : [given ?? []].flat()).map(String)
}

/** The part of a list that `offset` and `limit` ask for. */
export function page<T>({ offset, limit }: Call['query'], list: readonly T[], limitDefault = -1): readonly T[] {
  const from = numberOf(offset, 0)
  const count = numberOf(limit, limitDefault)
  return count < 0 ? list.slice(from) : list.slice(from, from + count)
}

function numberOf(value: unknown, otherwise: number): number {
  if (value === undefined || value === '-1') return otherwise
  if (typeof value === 'string' && /^\d{1,9}$/.test(value)) return Number(value)
  throw new HttpError(400, `${String(value)} is not a valid offset or limit; use a number from 0 on`)
}

import { bufferOf, messageOf } from '@ottla/platform'
import { type HostInfo, QueryError } from '@ottla/streams'
import { decodeRow, encodeRow } from '../../run/row-encoding.ts'
import type { Row } from '../../types/value.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import type { TableRead } from '../cluster/peers.ts'
import { formatHost, type Peers, type QueryStatus } from '../cluster/peers.ts'
import { ServiceError } from '../service-error.ts'
import { type JsonBody, readLines } from './request-body.ts'

export const TABLE_ROWS_PATH = '/internal/v1/table-rows'
export const QUERY_STATUS_PATH = '/internal/v1/query-status'
/** The last line of a complete response. A line before it is a batch of rows in base64, or an error in JSON. */
export const END_OF_ROWS = '.'

/** How long a server may take to report its queries. A server that was killed may never reject the connection. */
const RESPONSE_WITHIN_MS = 3000
const LINE_BYTES_MAX = 256 * 1024 * 1024

/** Reaches the other servers of a service over HTTP. */
export class PeerClient implements Peers {
  readonly #scheme: 'http' | 'https'

  constructor(scheme: 'http' | 'https') {
    this.#scheme = scheme
  }

  async *readTable(
    host: HostInfo,
    read: TableRead,
    caller: SqlCaller,
    signal: AbortSignal,
  ): AsyncGenerator<readonly Row[]> {
    try {
      const body = JSON.stringify({ ...read, keys: read.keys && toBase64(read.keys) })
      const response = await this.#send(host, TABLE_ROWS_PATH, caller, { method: 'POST', body, signal })
      for await (const lines of readLines(toBuffers(response.body!), LINE_BYTES_MAX)) {
        for (const line of lines) {
          if (line === END_OF_ROWS) return
          if (line.startsWith('{')) throw new Error(String(JSON.parse(line).message))
          yield fromBase64(line) as Row[]
        }
      }
      throw new Error('its response is incomplete')
    } catch (error) {
      signal.throwIfAborted()
      if (error instanceof ServiceError) throw error
      throw new QueryError(
        'migrated',
        `The server ${formatHost(host)} did not deliver the rows: ${messageOf((error as Error).cause ?? error)}`,
      )
    }
  }

  async fetchStatus(host: HostInfo, caller: SqlCaller): Promise<readonly QueryStatus[]> {
    const response = await this.#send(host, QUERY_STATUS_PATH, caller, {
      signal: AbortSignal.timeout(RESPONSE_WITHIN_MS),
    })
    return (await response.json()) as QueryStatus[]
  }

  async #send(host: HostInfo, path: string, { authorization }: SqlCaller, init: RequestInit): Promise<Response> {
    const headers = authorization === undefined ? {} : { authorization }
    const response = await fetch(`${this.#scheme}://${formatHost(host)}${path}`, {
      ...init,
      headers,
      redirect: 'error',
    })
    if (response.ok) return response
    const { message } = (await response.json()) as { message?: string }
    if (response.status === 503) throw new Error(message)
    throw new ServiceError(
      response.status === 429 ? 'tooManyRequests' : 'badGateway',
      `The server ${formatHost(host)} responded with status ${response.status}: ${message}`,
    )
  }
}

/** Parses the request that `readTable` sends. Any user can send it, so nothing in it is trusted. */
export function parseTableRead({
  table,
  partitions,
  isStale,
  isCommitted,
  keys,
  windowStart,
  windowEnd,
}: JsonBody): TableRead {
  try {
    const rows = keys === undefined ? undefined : fromBase64(String(keys))
    const isValid =
      typeof table === 'string' &&
      Array.isArray(partitions) &&
      partitions.every(Number.isInteger) &&
      (rows === undefined || (Array.isArray(rows) && rows.every(Array.isArray)))
    if (!isValid) throw new TypeError('a field is missing or has the wrong type')
    return {
      table,
      partitions: [...new Set<number>(partitions)],
      isStale: isStale === true,
      isCommitted: isCommitted === true,
      keys: rows as Row[] | undefined,
      windowStart: toRange(windowStart),
      windowEnd: toRange(windowEnd),
    }
  } catch (cause) {
    throw new ServiceError('badRequest', `The request is not valid: ${messageOf(cause)}`, { cause })
  }
}

function toRange(value: unknown): TableRead['windowStart'] {
  const { min, max } = Object(value) as Record<string, unknown>
  if (typeof min === 'number' && typeof max === 'number') return { min, max }
  throw new TypeError('a range needs a minimum and a maximum')
}

export function toBase64(rows: readonly Row[]): string {
  return Buffer.from(encodeRow(rows)).toString('base64')
}

function fromBase64(text: string): Row {
  return decodeRow(Buffer.from(text, 'base64'))
}

async function* toBuffers(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) yield bufferOf(chunk)
}

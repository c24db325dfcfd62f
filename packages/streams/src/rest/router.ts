import { HttpError } from '@ottla/http-server'
import { QueryError } from '../query/query-error.ts'
import { routeQuery } from '../query/query-routes.ts'
import { metadataForKey, partitionsOf } from '../query/streams-metadata.ts'
import type { HostInfo, InstanceView } from '../runtime/instance-view.ts'
import { readLocally } from './local-reader.ts'
import { EMPTY_PAGE, mergePages, type Page } from './page.ts'
import type { StoreRequest } from './store-request.ts'

/** The value that stands for this instance in place of an origin URL. Other instances are identified by their URLs. */
export const LOCAL = 'this instance'
export const PEER_TIMEOUT_MS = 5000
const FORWARDED_HEADERS = ['authorization', 'cookie'] as const

/** Finds the instances that host the partitions of a request, and queries them. */
export class Router {
  readonly view: InstanceView
  readonly #scheme: 'http' | 'https'

  constructor(view: InstanceView, scheme: 'http' | 'https') {
    this.view = view
    this.#scheme = scheme
  }

  async read(request: StoreRequest): Promise<Page> {
    if (request.store.kind === 'versioned' && request.key === undefined) {
      throw new HttpError(400, `the versioned store ${request.store.name} can only be read by key`)
    }
    if (request.partitions !== undefined) return readLocally(this.view, request, request.partitions)
    return this.#read(request, await this.partitionsFor(request), [])
  }

  async partitionsFor({ store, key }: StoreRequest): Promise<number[]> {
    if (key === undefined) return partitionsOf(this.view, store.name)
    const { partition } = await metadataForKey(this.view, store.name, key as never, { partitioner: store.partitioner })
    return [partition]
  }

  /**
   * Groups partitions by the instance to query, skipping instances that have failed. That is the instance with the
   * active task or, if stale reads are allowed, one with a standby.
   */
  plan(request: StoreRequest, partitions: readonly number[], failed: readonly string[] = []): Map<string, number[]> {
    const wanted = { store: request.store.name, partitions, staleStores: request.isStale }
    const hosts = [undefined, ...this.view.hosts().map(({ host }) => host)]
    const failedHosts = hosts.filter((host) => failed.includes(this.#originOf(host)))
    try {
      const routes = routeQuery(this.view, wanted, failedHosts)
      return new Map(routes.map((route) => [this.#originOf(route.host), [...route.partitions]]))
    } catch (cause) {
      throw cause instanceof QueryError ? new HttpError(503, cause.message, { cause }) : cause
    }
  }

  /** Forwards a request to another instance, limited to the given partitions. */
  async forward(
    request: StoreRequest,
    target: { origin: string; route: 'page' | 'changes'; partitions: readonly number[] },
    signal: AbortSignal,
  ): Promise<Response> {
    const { origin, route, partitions } = target
    const search = new URLSearchParams({ ...request.parameters, partitions: partitions.join(',') })
    const headers = FORWARDED_HEADERS.flatMap((name): [string, string][] =>
      request.headers[name] === undefined ? [] : [[name, request.headers[name]]],
    )
    const url = `${origin}/stores/${request.store.name}/${route}?${search}`
    const response = await fromPeer(origin, fetch(url, { headers, signal, redirect: 'error' }))
    if (response.ok) return response
    await response.body?.cancel()
    throw new HttpError(response.status === 503 ? 503 : 502, `${origin} answered with status ${response.status}`)
  }

  async #read(request: StoreRequest, wanted: readonly number[], failed: readonly string[]): Promise<Page> {
    const reads = [...this.plan(request, wanted, failed)].map(async ([origin, partitions]) => {
      try {
        if (origin === LOCAL) return readLocally(this.view, request, partitions)
        const response = await this.forward(
          request,
          { origin, route: 'page', partitions },
          AbortSignal.timeout(PEER_TIMEOUT_MS),
        )
        return (await fromPeer(origin, response.json())) as Page
      } catch (error) {
        if (!(request.isStale && error instanceof HttpError && error.statusCode === 503)) throw error
        return this.#read(request, partitions, [...failed, origin])
      }
    })
    return (await Promise.all(reads)).reduce((a, b) => mergePages(a, b, request), EMPTY_PAGE)
  }

  #originOf(info: HostInfo | undefined): string {
    if (info === undefined) return LOCAL
    const { host, port } = info
    return `${this.#scheme}://${isBareIpv6(host) ? `[${host}]` : host}:${port}`
  }
}

function isBareIpv6(host: string): boolean {
  return host.includes(':') && !host.startsWith('[')
}

async function fromPeer<T>(origin: string, answer: Promise<T>): Promise<T> {
  try {
    return await answer
  } catch (error) {
    const { message } = ((error as Error).cause ?? error) as Error
    throw new HttpError(503, `${origin} did not answer: ${message}`, { cause: error })
  }
}

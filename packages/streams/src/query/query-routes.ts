import { pushAll } from '@ottla/platform'
import { rejectMisspelt } from '../option-names.ts'
import type { HostInfo, InstanceView } from '../runtime/instance-view.ts'
import { requireStore } from './local-store.ts'
import { QueryError } from './query-error.ts'
import { hostsOf, partitionsOf } from './streams-metadata.ts'

/** The partitions of a store that a query reads, and the copies that it accepts. */
export interface RouteRequest {
  /** The name of the store. */
  readonly store: string
  /** The partitions to read. The default is all partitions of the application. */
  readonly partitions?: readonly number[] | undefined
  /** Also accepts a standby, or a task that is still restoring, if the active task is not available. */
  readonly staleStores?: boolean | undefined
}

/** One instance, and the partitions to read from it. */
export interface QueryRoute {
  /** The instance's `applicationServer`, or undefined for this instance. */
  readonly host: HostInfo | undefined
  /** The partitions to read on that instance. */
  readonly partitions: readonly number[]
}

/** A query over the stores of all instances. The application provides the transport between the instances. */
export interface DistributedQuery<T> extends RouteRequest {
  /**
   * Reads partitions from one instance. If it throws a retriable `QueryError` before its first result, the partitions
   * are read from another instance that has a copy of them.
   */
  read(route: QueryRoute): Iterable<T> | AsyncIterable<T>
}

/** Groups partitions by the instance to read them from. The instances in `failed` are left out. */
export function routeQuery(
  view: InstanceView,
  { store, partitions = partitionsOf(view, store), staleStores }: RouteRequest,
  failed: readonly (HostInfo | undefined)[] = [],
): QueryRoute[] {
  requireStore(view, store)
  const locals = view.localStores(store)
  const routes: { readonly host: HostInfo | undefined; readonly partitions: number[] }[] = []
  const findCandidates = (partition: number): (HostInfo | undefined)[] => {
    const role = locals.find((local) => local.partition === partition)?.role
    const isActiveHere = role === 'active' || role === 'global'
    if (isActiveHere && failed.length === 0) return [undefined]
    const { activeHost, standbyHosts } = hostsOf(view, store, partition)
    const toRouteHost = (host: HostInfo) => (isSameHost(host, view.host) ? undefined : host)
    const active = isActiveHere ? [undefined] : activeHost === undefined ? [] : [toRouteHost(activeHost)]
    if (!staleStores) return active
    return [...active, ...(role === undefined ? [] : [undefined]), ...standbyHosts.map(toRouteHost)]
  }
  for (const partition of partitions) {
    const usable = findCandidates(partition).filter((host) => !failed.some((one) => isSameHost(one, host)))
    if (usable.length === 0) {
      throw new QueryError('rebalancing', `no instance serves partition ${partition} of the store ${store} now`)
    }
    const [host] = usable
    const route = routes.find((one) => isSameHost(one.host, host))
    if (route === undefined) routes.push({ host, partitions: [partition] })
    else route.partitions.push(partition)
  }
  return routes
}

/** Queries the instances one at a time, so that results do not pile up in memory if the caller is slow. */
export async function* queryInstances<T>(view: InstanceView, query: DistributedQuery<T>): AsyncGenerator<T> {
  rejectMisspelt('queryInstances', query, ['store', 'partitions', 'staleStores', 'read'])
  const failed: (HostInfo | undefined)[] = []
  const routes = routeQuery(view, query)
  for (let route = routes.shift(); route !== undefined; route = routes.shift()) {
    let hasResult = false
    try {
      for await (const result of query.read(route)) {
        hasResult = true
        yield result
      }
    } catch (error) {
      // Another copy would repeat the results that the caller already has.
      if (hasResult || !query.staleStores || !(error instanceof QueryError && error.isRetriable)) throw error
      failed.push(route.host)
      pushAll(routes, routeQuery(view, { ...query, partitions: route.partitions }, failed))
    }
  }
}

function isSameHost(a: HostInfo | undefined, b: HostInfo | undefined): boolean {
  return a?.host === b?.host && a?.port === b?.port
}

import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { type Call, type Route, route } from '../routing/route.ts'

export const CLUSTER = '/v3/clusters/{cluster_id}'
export const TOPIC = `${CLUSTER}/topics/{topic_name}`

export const link = z.object({ related: z.string() })

/** The location of a v3 resource: its URL and its Confluent resource name (CRN). */
export class ResourceLocation {
  readonly clusterId: string
  readonly #url: string
  readonly #crn: string

  static ofCluster({ baseUrl, client }: Call): ResourceLocation {
    const id = client.metadata.clusterId!
    return new ResourceLocation(id, `${baseUrl}/v3/clusters/${encodeURIComponent(id)}`, `crn:///kafka=${id}`)
  }

  private constructor(clusterId: string, url: string, crn: string) {
    this.clusterId = clusterId
    this.#url = url
    this.#crn = crn
  }

  /** `child('topics', 'orders')` is at `/topics/orders`, and is named `topic=orders`. */
  child(collection: string, id: string | number): ResourceLocation {
    const url = `${this.#url}/${collection}/${encodeURIComponent(id)}`
    return new ResourceLocation(this.clusterId, url, `${this.#crn}/${collection.slice(0, -1)}=${id}`)
  }

  /** Returns the location of a singleton sub-resource, such as `lag-summary`. */
  part(name: string): ResourceLocation {
    return new ResourceLocation(this.clusterId, `${this.#url}/${name}`, `${this.#crn}/${name}`)
  }

  partition(topic: string, partition: number): ResourceLocation {
    return this.child('topics', topic).child('partitions', partition)
  }

  link(path = ''): { related: string } {
    return { related: this.#url + path }
  }

  /** Returns the fields that every resource starts with. */
  head<Kind extends string>(kind: Kind) {
    return { kind, metadata: { self: this.#url, resource_name: this.#crn }, cluster_id: this.clusterId }
  }
}

export function resourceShape<Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) {
  const metadata = z.object({ self: z.string(), resource_name: z.string().optional() })
  return z.object({ kind: z.literal(kind), metadata, cluster_id: z.string(), ...fields })
}

/** Declares a route under a cluster. The proxy serves one cluster and responds with 404 for other ids. */
export function clusterRoute<Body, Query, Result = void>(declared: Route<Body, Query, Result>): Route {
  return route({
    ...declared,
    async handle(call) {
      const { params, client } = call
      const { cluster_id: id = client.metadata.clusterId } = params
      if (id === client.metadata.clusterId) return declared.handle(call)
      throw new HttpError(404, `there is no cluster ${id} here; /v3/clusters lists this proxy's cluster`)
    },
  })
}

export interface ListRoute<Item, Query> {
  readonly path: string
  readonly summary: string
  readonly query?: z.ZodType<Query>
  readonly item: z.ZodType<Item> & { readonly shape: { readonly kind: z.ZodLiteral<string> } }
  list(call: Call<unknown, Query>): Promise<NoInfer<Item>[]>
}

export function listRoute<Item, Query>({ item, list, ...declared }: ListRoute<Item, Query>): Route {
  const kind = `${item.shape.kind.value}List`
  const metadata = z.object({ self: z.string(), next: z.null() })
  return clusterRoute({
    ...declared,
    method: 'GET',
    result: z.object({ kind: z.literal(kind), metadata, data: z.array(item) }),
    async handle(call) {
      const url = call.request.url!
      const self = call.baseUrl + url.slice(url.indexOf('/v3/'))
      return { kind, metadata: { self, next: null }, data: await list(call) }
    },
  })
}

/**
 * Converts a word such as `describe-configs` or `PreparingRebalance` to the API's form: `DESCRIBE_CONFIGS`,
 * `PREPARING_REBALANCE`.
 */
export function constantOf(word: string): string {
  return word
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .replaceAll('-', '_')
    .toUpperCase()
}

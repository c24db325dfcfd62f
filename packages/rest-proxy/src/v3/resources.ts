import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { type Call, type Route, route } from '../routing/route.ts'

export const CLUSTER = '/v3/clusters/{cluster_id}'
export const TOPIC = `${CLUSTER}/topics/{topic_name}`

export const link = z.object({ related: z.string() })

/** Where a resource is: by its URL, and by its Confluent resource name (CRN). */
export class Place {
  readonly clusterId: string
  readonly #url: string
  readonly #crn: string

  static ofCluster({ baseUrl, client }: Call): Place {
    const id = client.metadata.clusterId!
    return new Place(id, `${baseUrl}/v3/clusters/${encodeURIComponent(id)}`, `crn:///kafka=${id}`)
  }

  private constructor(clusterId: string, url: string, crn: string) {
    this.clusterId = clusterId
    this.#url = url
    this.#crn = crn
  }

  /** `child('topics', 'orders')` is at `/topics/orders`, and is named `topic=orders`. */
  child(collection: string, id: string | number): Place {
    const url = `${this.#url}/${collection}/${encodeURIComponent(id)}`
    return new Place(this.clusterId, url, `${this.#crn}/${collection.slice(0, -1)}=${id}`)
  }

  /** Something that a resource has only one of. */
  part(name: string): Place {
    return new Place(this.clusterId, `${this.#url}/${name}`, `${this.#crn}/${name}`)
  }

  partition(topic: string, partition: number): Place {
    return this.child('topics', topic).child('partitions', partition)
  }

  link(path = ''): { related: string } {
    return { related: this.#url + path }
  }

  /** What every resource begins with. */
  head<Kind extends string>(kind: Kind) {
    return { kind, metadata: { self: this.#url, resource_name: this.#crn }, cluster_id: this.clusterId }
  }
}

export function resourceShape<Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) {
  const metadata = z.object({ self: z.string(), resource_name: z.string().optional() })
  return z.object({ kind: z.literal(kind), metadata, cluster_id: z.string(), ...fields })
}

/** A route below a cluster. The proxy serves one cluster, and refuses the ids of others. */
export function clusterRoute<Body, Query, Result = void>(declared: Route<Body, Query, Result>): Route {
  return route({
    ...declared,
    async handle(call) {
      const { params, client } = call
      const { cluster_id: id = client.metadata.clusterId } = params
      if (id === client.metadata.clusterId) return declared.handle(call)
      throw new HttpError(404, `there is no cluster ${id} here; /v3/clusters lists the one that there is`)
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

/** The client's `describe-configs` and Kafka's `PreparingRebalance` as the API has them: `DESCRIBE_CONFIGS`, `PREPARING_REBALANCE`. */
export function constantOf(word: string): string {
  return word
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .replaceAll('-', '_')
    .toUpperCase()
}

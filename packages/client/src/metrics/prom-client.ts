import { ClientError } from '../errors.ts'
import { type ClientMetric, listClientMetrics } from './client-metrics.ts'
import { formatFamilyName, groupFamilies } from './prometheus.ts'

/** The part of a `prom-client` registry that the client uses, so that it need not install that package. */
export interface PrometheusRegistry {
  /** Adds a metric to the registry. */
  registerMetric(metric: never): void
  /** Returns the metric with this name, if it is registered. */
  getSingleMetric(name: string): unknown
}

type Sample = { readonly labels: object; readonly value: number }

/** A metric as `prom-client` reads it. A registry has one for each name, which all clients share. */
class SharedMetric {
  /** In the OpenMetrics format, the registry removes the suffix `_total` from this field. */
  name: string
  readonly help: string
  readonly type: string
  /** How `AggregatorRegistry` combines the workers of a cluster. */
  readonly aggregator: string
  readonly readersByClientId = new Map<string, () => Sample[]>()

  constructor(family: string, { group, name, type }: ReturnType<typeof listClientMetrics>[number]) {
    this.name = family
    this.help = `Kafka's ${name} in ${group}`
    this.type = type
    this.aggregator = /-(max|lag)$/.test(name) ? 'max' : name.endsWith('-avg') ? 'average' : 'sum'
  }

  async get() {
    const { name, help, type, aggregator } = this
    return { name, help, type, aggregator, values: [...this.readersByClientId.values()].flatMap((read) => read()) }
  }

  /** `resetMetrics` calls this. The values belong to the clients, which also push them to brokers. */
  reset(): void {}
}

/** Adds a client's metrics to a registry. Returns a function that removes them. */
export function joinRegistry(registry: PrometheusRegistry, clientId: string, read: () => ClientMetric[]): () => void {
  if (typeof registry?.registerMetric !== 'function') {
    throw new ClientError('invalid-argument', 'registerMetrics takes a registry of prom-client, such as its `register`')
  }
  let families: ReturnType<typeof groupFamilies> | undefined
  const readFamily = (name: string): Sample[] => {
    // A scrape asks for all metrics synchronously, so one reading serves them all.
    if (families === undefined) {
      families = groupFamilies('kafka', read())
      queueMicrotask(() => {
        families = undefined
      })
    }
    const samples = families.get(name)?.samples ?? []
    return samples.map(({ labels, value }) => ({ labels: { client_id: clientId, ...labels }, value }))
  }
  const joined = listClientMetrics().map((described) => {
    const name = formatFamilyName('kafka', described)
    const known = registry.getSingleMetric(name)
    const metric = known instanceof SharedMetric ? known : new SharedMetric(name, described)
    if (metric !== known) registry.registerMetric(metric as never)
    if (metric.readersByClientId.has(clientId)) {
      const text = `the registry already has the metrics of client ${clientId}: give each client its own clientId`
      throw new ClientError('invalid-argument', text)
    }
    return metric.readersByClientId.set(clientId, () => readFamily(name))
  })
  return () => {
    for (const readers of joined) readers.delete(clientId)
  }
}

import { type Clock, maxOf } from '@ottla/platform'
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
  fetchApi,
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  offsetCommitApi,
  produceApi,
  type SyncGroupRequest,
  syncGroupApi,
} from '@ottla/protocol/messages'
import type { Exchange, ExchangeObserver } from '../connection/connection.ts'
import { chooseWorst, type Health } from '../health.ts'
import { Measure } from './measure.ts'

/** One metric value, named as in the Java clients. */
export interface ClientMetric {
  /** The metric group, such as `producer-metrics` or `consumer-fetch-manager-metrics`. */
  readonly group: string
  /** The metric name, such as `request-latency-avg`. Names that end in `-total` are cumulative. */
  readonly name: string
  /** The labels of the value, such as its topic. */
  readonly tags: Readonly<Record<string, string>>
  /** The current value. */
  readonly value: number
  /** The Prometheus type. All metrics of `client.metrics()` have one. */
  readonly type?: 'counter' | 'gauge'
}

/** The values that a consumer supplies when metrics are read. */
export interface MeasuredConsumer {
  readonly labels: Readonly<Record<string, string | undefined>>
  readonly assignedCount: number
  /** The total time that the application has waited for records. */
  readonly idleMs: number
  readonly recordCount: number
  readonly byteCount: number
  /** The largest lag among its partitions; `undefined` if none is known yet. */
  readonly lagMax: number | undefined
  readPartitions?(): MeasuredPartition[]
  /** Returns undefined for a consumer that has never called `run`. */
  readWork?(): MeasuredWork | undefined
}

export interface MeasuredWork {
  readonly kind: 'consumer' | 'queue'
  readonly health: Health
  readonly heldCount: number
  /** For a queue, how long its oldest job that is not running has been due. */
  readonly oldestDueAgeMs?: number
}

interface MeasuredPartition {
  readonly tags: ClientMetric['tags']
  readonly lag: number | undefined
  readonly recordCount: number
}

export interface MeasuredProducer {
  readonly labels: Readonly<Record<string, string | undefined>>
}

export interface SentBatch {
  readonly queue: { readonly topic: string }
  readonly recordCount: number
  readonly attemptCount: number
  readonly bytes: Uint8Array | undefined
  readonly deadlineMs: number
}

export interface MetricsWorld {
  readonly clock: Clock
  /** Returns the id of the broker at an address, if known. */
  readonly nodeIdOf: (host: string, port: number) => number | undefined
  /** Returns the total number of connections opened. */
  readonly connectedCount: () => number
}

type Role = 'producer' | 'consumer'
type Part = 'avg' | 'max' | 'rate' | 'total' | 'sum-rate' | 'sum-total'

const consumerApis: ReadonlySet<number> = new Set(
  [fetchApi, offsetCommitApi, joinGroupApi, syncGroupApi, heartbeatApi, consumerGroupHeartbeatApi].map(
    ({ key }) => key,
  ),
)

/** The maximum number of joins in progress to track. */
const JOINING_MAX = 100
/** The maximum number of topics with their own counter. The one that was written least recently is dropped. */
const TOPICS_MAX = 1_000

/** The reported metrics: group, name, the underlying measure, and the statistics to derive from it. */
const reported: readonly (readonly [group: string, name: string, measure: string, ...parts: Part[]])[] = [
  ['producer', 'record-send', 'record-send', 'sum-rate', 'sum-total'],
  ['producer', 'record-retry', 'record-retry', 'sum-rate', 'sum-total'],
  ['producer', 'record-error', 'record-error', 'sum-rate', 'sum-total'],
  ['producer', 'record-queue-time', 'record-queue-time', 'avg', 'max'],
  ['producer', 'produce-throttle-time', 'produce-throttle-time', 'avg', 'max'],
  ['producer', 'batch-size', 'batch-size', 'avg', 'max'],
  ['producer', 'records-per-request', 'records-per-request', 'avg'],
  ['consumer-fetch-manager', 'records-consumed', 'records-consumed', 'sum-rate', 'sum-total'],
  ['consumer-fetch-manager', 'bytes-consumed', 'bytes-consumed', 'sum-rate', 'sum-total'],
  ['consumer-fetch-manager', 'fetch-latency', 'fetch-latency', 'avg', 'max'],
  ['consumer-fetch-manager', 'fetch', 'fetch-latency', 'rate', 'total'],
  ['consumer-fetch-manager', 'fetch-size', 'fetch-size', 'avg', 'max'],
  ['consumer-fetch-manager', 'fetch-throttle-time', 'fetch-throttle-time', 'avg', 'max'],
  ['consumer-coordinator', 'commit-latency', 'commit-latency', 'avg', 'max'],
  ['consumer-coordinator', 'commit', 'commit-latency', 'rate', 'total'],
  ['consumer-coordinator', 'heartbeat-response-time', 'heartbeat', 'max'],
  ['consumer-coordinator', 'heartbeat', 'heartbeat', 'rate', 'total'],
  ['consumer-coordinator', 'join-time', 'join-time', 'avg', 'max'],
  ['consumer-coordinator', 'join', 'join-time', 'rate', 'total'],
  ['consumer-coordinator', 'sync-time', 'sync-time', 'avg', 'max'],
  ['consumer-coordinator', 'sync', 'sync-time', 'rate', 'total'],
  ['consumer-coordinator', 'rebalance-latency', 'rebalance-latency', 'avg', 'max', 'sum-total'],
  ['consumer-coordinator', 'rebalance', 'rebalance-latency', 'total'],
  ['consumer-handler', 'duration', 'handler-duration', 'avg', 'max', 'sum-total'],
  ['consumer-handler', 'call', 'handler-duration', 'total'],
  ['consumer-handler', 'failure', 'handler-failure', 'total'],
  ['consumer-handler', 'dead-letter', 'dead-letter', 'total'],
]

const ofRequests = ['request-latency-avg', 'request-latency-max', 'request-rate', 'request-total']

/** Lists every metric that `read` can return, for registries that need the names in advance. */
export function listClientMetrics() {
  return [
    ...reported.flatMap(([group, name, , ...parts]) => parts.map((part) => describeMetric(group, nameOf(name, part)))),
    ...['producer', 'consumer'].flatMap((role) => [
      ...[...ofRequests, 'connection-creation-rate', 'connection-creation-total'].map((name) =>
        describeMetric(role, name),
      ),
      ...ofRequests.map((name) => describeMetric(`${role}-node`, name)),
    ]),
    describeMetric('consumer-handler', 'held-records'),
    describeMetric('work', 'status'),
    describeMetric('queue', 'oldest-due-age-ms'),
    describeMetric('producer-topic', 'record-send-total'),
    describeMetric('consumer', 'poll-idle-ratio-avg'),
    describeMetric('consumer-coordinator', 'assigned-partitions'),
    describeMetric('consumer-fetch-manager', 'records-lag-max'),
    describeMetric('consumer-fetch-manager', 'records-lag'),
    describeMetric('consumer-partition', 'records-consumed-total'),
  ]
}

function describeMetric(group: string, name: string) {
  return { group: `${group}-metrics`, name, type: name.endsWith('-total') ? 'counter' : 'gauge' } as const
}

function nameOf(name: string, part: Part): string {
  return `${name}-${part.replace('sum-', '')}`
}

/**
 * Collects a client's metrics. Nothing is measured until the application or a broker asks for them, which calls
 * `begin`. Existing counters are read from producers and consumers; the rest is derived from their requests.
 */
export class ClientMetrics implements ExchangeObserver {
  readonly #world: MetricsWorld
  readonly #producers = new Set<MeasuredProducer>()
  readonly #consumers = new Set<MeasuredConsumer>()
  readonly #labels: Record<Role, Readonly<Record<string, string | undefined>>> = { producer: {}, consumer: {} }
  /** The accumulated counters of closed consumers. */
  readonly #closed = { idleMs: 0, recordCount: 0, byteCount: 0 }
  readonly #measures = new Map<string, Measure>()
  /** The start time of each join in progress, by member id. */
  readonly #joining = new Map<string, number>()
  readonly #sentByTopic = new Map<string, number>()
  #isMeasuring = false

  constructor(world: MetricsWorld) {
    this.#world = world
  }

  get isMeasuring(): boolean {
    return this.#isMeasuring
  }

  begin(): void {
    if (this.#isMeasuring) return
    this.#isMeasuring = true
    // Take a baseline of the existing counters, so that their first rates are correct.
    this.read()
  }

  /** Registers a producer and returns a function that unregisters it. */
  addProducer(producer: MeasuredProducer): () => void {
    this.#producers.add(producer)
    this.#labels.producer = commonLabels(this.#producers)
    return () => {
      this.#producers.delete(producer)
      // If this was the last producer, keep its labels for the final metrics push.
      if (this.#producers.size > 0) this.#labels.producer = commonLabels(this.#producers)
    }
  }

  addConsumer(consumer: MeasuredConsumer): () => void {
    this.#consumers.add(consumer)
    return () => {
      if (this.#consumers.size === 1) this.#labels.consumer = consumer.labels
      if (!this.#consumers.delete(consumer)) return
      this.#closed.idleMs += consumer.idleMs
      this.#closed.recordCount += consumer.recordCount
      this.#closed.byteCount += consumer.byteCount
    }
  }

  /** Returns the labels that all producers, or all consumers, of this client have in common. */
  labelsOf(role: Role): Readonly<Record<string, string | undefined>> {
    return role === 'consumer' && this.#consumers.size > 0 ? commonLabels(this.#consumers) : this.#labels[role]
  }

  onSent(): void {}

  onAnswered({ api, host, port, sentMs, request }: Exchange, response: unknown, sizeBytes: number): void {
    if (response === undefined) return
    const role = api.key === produceApi.key ? 'producer' : consumerApis.has(api.key) ? 'consumer' : undefined
    if (role === undefined) return
    const latencyMs = this.#world.clock.monotonicMs() - sentMs
    this.#measure(`${role}.request-latency`).record(latencyMs)
    this.#measure(`${role}-node.${this.#world.nodeIdOf(host, port) ?? -1}`).record(latencyMs)
    const { throttleTimeMs = 0 } = response as { readonly throttleTimeMs?: number }
    switch (api.key) {
      case produceApi.key:
        this.#measure('produce-throttle-time').record(throttleTimeMs)
        break
      case fetchApi.key:
        this.#measure('fetch-latency').record(latencyMs)
        this.#measure('fetch-size').record(sizeBytes)
        this.#measure('fetch-throttle-time').record(throttleTimeMs)
        break
      case offsetCommitApi.key:
        this.#measure('commit-latency').record(latencyMs)
        break
      case heartbeatApi.key:
        this.#measure('heartbeat').record(latencyMs)
        break
      case consumerGroupHeartbeatApi.key:
        this.#measure('heartbeat').record(latencyMs)
        this.#onGroupHeartbeat(request as ConsumerGroupHeartbeatRequest, response as ConsumerGroupHeartbeatResponse)
        break
      case joinGroupApi.key: {
        const { errorCode, memberId } = response as JoinGroupResponse
        if (errorCode !== 0) break
        this.#measure('join-time').record(latencyMs)
        this.#joined(memberId, sentMs)
        break
      }
      case syncGroupApi.key:
        this.#onSynced(request as SyncGroupRequest, response as { errorCode: number }, latencyMs)
        break
    }
  }

  onTimedOut(): void {}

  /** Records the batches of one Produce request. `holdMs` is the time from a batch's creation to its deadline. */
  onBatchesSent(batches: readonly SentBatch[], holdMs: number): void {
    if (!this.#isMeasuring) return
    const nowMs = this.#world.clock.monotonicMs()
    let recordCount = 0
    for (const batch of batches) {
      recordCount += batch.recordCount
      this.#measure('record-send').record(batch.recordCount)
      this.#countSent(batch)
      this.#measure('batch-size').record(batch.bytes?.length ?? 0)
      if (batch.attemptCount > 1) this.#measure('record-retry').record(batch.recordCount)
      else this.#measure('record-queue-time').record(Math.max(nowMs - (batch.deadlineMs - holdMs), 0))
    }
    this.#measure('records-per-request').record(recordCount)
  }

  onRecordsFailed(recordCount: number): void {
    if (this.#isMeasuring) this.#measure('record-error').record(recordCount)
  }

  /** Reports the handlers' counters from zero on, because an alert cannot see the first increase of a new series. */
  onRunStarted(): void {
    for (const name of ['handler-duration', 'handler-failure', 'dead-letter']) this.#measure(name)
  }

  onHandled(sinceMs: number): void {
    if (this.#isMeasuring) this.#measure('handler-duration').record(this.#world.clock.monotonicMs() - sinceMs)
  }

  countHandlerEvent(name: 'handler-failure' | 'dead-letter'): void {
    this.#measure(name).record(1)
  }

  /** Returns all metrics that have at least one measurement. */
  read(): ClientMetric[] {
    const metrics: ClientMetric[] = []
    const add = (group: string, name: string, value: number | undefined, tags: ClientMetric['tags'] = {}) => {
      if (value !== undefined) metrics.push({ ...describeMetric(group, name), tags, value })
    }
    const nowMs = this.#world.clock.monotonicMs()
    const report = (
      group: string,
      name: string,
      measure: string,
      parts: readonly Part[],
      tags?: ClientMetric['tags'],
    ) => {
      const reading = this.#measures.get(measure)?.read(nowMs)
      if (reading === undefined) return
      for (const part of parts) {
        const value = {
          avg: reading.average,
          max: reading.max,
          rate: reading.countRate,
          total: reading.count,
          'sum-rate': reading.sumRate,
          'sum-total': reading.sum,
        }[part]
        add(group, nameOf(name, part), value, tags)
      }
    }
    this.#advance('connections', this.#world.connectedCount())
    if (this.#consumers.size > 0 || this.#measures.has('consumer.request-latency')) this.#readConsumers(nowMs, add)
    for (const role of ['producer', 'consumer'] as const) {
      if (!this.#measures.has(`${role}.request-latency`)) continue
      report(role, 'connection-creation', 'connections', ['sum-rate', 'sum-total'])
      report(role, 'request-latency', `${role}.request-latency`, ['avg', 'max'])
      report(role, 'request', `${role}.request-latency`, ['rate', 'total'])
      for (const name of this.#measures.keys()) {
        if (!name.startsWith(`${role}-node.`)) continue
        const tags = { 'node-id': `node-${name.slice(role.length + 6)}` }
        report(`${role}-node`, 'request-latency', name, ['avg', 'max'], tags)
        report(`${role}-node`, 'request', name, ['rate', 'total'], tags)
      }
    }
    for (const [group, name, measure, ...parts] of reported) report(group, name, measure, parts)
    for (const [topic, count] of this.#sentByTopic) add('producer-topic', 'record-send-total', count, { topic })
    for (const { tags, lag, recordCount } of this.#readPartitions()) {
      add('consumer-fetch-manager', 'records-lag', lag, tags)
      add('consumer-partition', 'records-consumed-total', recordCount, tags)
    }
    this.#readWork(add)
    return metrics
  }

  /** The consumers of one group share a series, which has the worst of their states. */
  #readWork(add: (group: string, name: string, value: number, tags?: ClientMetric['tags']) => void): void {
    const all = [...this.#consumers].flatMap((one) => {
      const work = one.readWork?.()
      return work === undefined ? [] : { ...work, name: one.labels.group_id ?? '' }
    })
    if (all.length === 0) return
    add(
      'consumer-handler',
      'held-records',
      all.reduce((sum, { heldCount }) => sum + heldCount, 0),
    )
    for (const [name, { kind }] of new Map(all.map((one) => [one.name, one]))) {
      const { state, reason } = chooseWorst(all.flatMap((one) => (one.name === name ? one.health : [])))
      add('work', 'status', 1, { kind, name, state: reason === 'paused' ? reason : state })
      const ages = all.flatMap((one) => (one.name === name ? (one.oldestDueAgeMs ?? []) : []))
      if (ages.length > 0) add('queue', 'oldest-due-age-ms', maxOf(ages), { name })
    }
  }

  #countSent({ queue: { topic }, recordCount }: SentBatch): void {
    const counts = this.#sentByTopic
    const before = counts.get(topic) ?? 0
    if (!counts.delete(topic) && counts.size === TOPICS_MAX) counts.delete(counts.keys().next().value!)
    counts.set(topic, before + recordCount)
  }

  /** Consumers without a group can read the same partition. They are merged, because a series must be unique. */
  #readPartitions(): Iterable<MeasuredPartition> {
    const merged = new Map<string, MeasuredPartition>()
    for (const one of [...this.#consumers].flatMap((consumer) => consumer.readPartitions?.() ?? [])) {
      const key = JSON.stringify(one.tags)
      const { lag = -1, recordCount = 0 } = merged.get(key) ?? {}
      merged.set(key, { ...one, ...(lag > (one.lag ?? -1) && { lag }), recordCount: recordCount + one.recordCount })
    }
    return merged.values()
  }

  #readConsumers(nowMs: number, add: (group: string, name: string, value: number | undefined) => void): void {
    const consumers = [...this.#consumers]
    const sum = (of: 'idleMs' | 'recordCount' | 'byteCount') =>
      consumers.reduce((all, consumer) => all + consumer[of], this.#closed[of])
    this.#advance('idle', sum('idleMs'))
    this.#advance('records-consumed', sum('recordCount'))
    this.#advance('bytes-consumed', sum('byteCount'))
    const idleRatio = this.#measure('idle').read(nowMs).sumRate / 1_000 / Math.max(consumers.length, 1)
    add('consumer', 'poll-idle-ratio-avg', Math.min(idleRatio, 1))
    const lags = consumers.flatMap(({ lagMax }) => lagMax ?? [])
    if (lags.length > 0)
      add(
        'consumer-fetch-manager',
        'records-lag-max',
        lags.reduce((one, other) => Math.max(one, other)),
      )
    const assignedCount = consumers.reduce((all, consumer) => all + consumer.assignedCount, 0)
    add('consumer-coordinator', 'assigned-partitions', assignedCount)
  }

  #onSynced({ memberId }: SyncGroupRequest, { errorCode }: { readonly errorCode: number }, latencyMs: number): void {
    const joiningMs = this.#joining.get(memberId)
    this.#joining.delete(memberId)
    if (errorCode !== 0) return
    this.#measure('sync-time').record(latencyMs)
    if (joiningMs !== undefined) {
      this.#measure('rebalance-latency').record(this.#world.clock.monotonicMs() - joiningMs)
    }
  }

  /** With the consumer protocol, a rebalance ends when the member acknowledges its new assignment. */
  #onGroupHeartbeat(request: ConsumerGroupHeartbeatRequest, response: ConsumerGroupHeartbeatResponse): void {
    const nowMs = this.#world.clock.monotonicMs()
    const begunMs = request.topicPartitions === null ? undefined : this.#joining.get(request.memberId)
    if (begunMs !== undefined) {
      this.#measure('rebalance-latency').record(nowMs - begunMs)
      this.#joining.delete(request.memberId)
    }
    if (response.assignment !== null) this.#joined(request.memberId, nowMs)
  }

  #joined(memberId: string, atMs: number): void {
    // Discard the entries of members that never completed their join.
    if (this.#joining.size >= JOINING_MAX) this.#joining.clear()
    this.#joining.set(memberId, atMs)
  }

  #advance(name: string, sum: number): void {
    const measure = this.#measures.get(name)
    if (measure === undefined) this.#measures.set(name, new Measure(this.#world.clock.monotonicMs(), sum))
    else measure.advanceTo(sum)
  }

  #measure(name: string): Measure {
    let measure = this.#measures.get(name)
    if (measure === undefined) {
      measure = new Measure(this.#world.clock.monotonicMs())
      this.#measures.set(name, measure)
    }
    return measure
  }
}

function commonLabels(
  members: Iterable<{ readonly labels: Readonly<Record<string, string | undefined>> }>,
): Readonly<Record<string, string | undefined>> {
  const [first, ...others] = [...members].map(({ labels }) => labels)
  const common = Object.entries(first ?? {}).filter(([name, value]) => others.every((labels) => labels[name] === value))
  return Object.fromEntries(common)
}

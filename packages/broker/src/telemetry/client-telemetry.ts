import type { MetadataImage } from '@ottla/metadata'
import { counter, defineMetrics, gauge, type Platform, RecentMap } from '@ottla/platform'
import {
  crc32c,
  KafkaError,
  METADATA_TOPIC_ID,
  type MessageInput,
  newUuid,
  type Uuid,
  ZERO_UUID,
} from '@ottla/protocol'
import { compressionById, compressionIds, DecompressionError, decompress } from '@ottla/protocol/compression'
import type { GetTelemetrySubscriptionsResponse, PushTelemetryRequest } from '@ottla/protocol/messages'
import { type ClientProperties, Subscriptions, type WantedMetrics } from './subscriptions.ts'
import type { TelemetrySink } from './telemetry-sink.ts'

const CLIENT_METRICS = 'kafka.server:type=client-metrics,name='

export const telemetryMetrics = defineMetrics({
  instances: gauge(
    'kafka_server_client_metrics_instances',
    [],
    'Clients that recently requested a subscription or pushed metrics.',
    `${CLIENT_METRICS}instance-count`,
  ),
  unknownSubscriptions: counter(
    'kafka_server_client_metrics_unknown_subscription_requests_total',
    [],
    'Pushes with an outdated subscription id.',
    `${CLIENT_METRICS}unknown-subscription-request-count`,
  ),
  pushes: counter('kafka_server_client_metrics_pushes_total', [], 'Pushes that were handed to the exporter.'),
})

export interface ClientTelemetryOptions {
  readonly platform: Platform
  readonly metadata: { readonly image: MetadataImage }
  /** `telemetry.max.bytes` */
  readonly bytesMax: number
  readonly sink: TelemetrySink | undefined
}

interface Instance extends WantedMetrics {
  readonly client: ClientProperties
  readonly subscriptionId: number
  /**
   * The kind and time of the client's last accepted request. `undefined` if the client must request its subscription
   * again, which it may then do without waiting for the interval.
   */
  last: { readonly kind: 'subscribe' | 'push'; readonly atMs: number } | undefined
  isTerminating: boolean
}

const INSTANCE_LIMITS = { sizeMax: 16_384, idleMsMax: 900_000 }
/** The accepted compression types, in order of preference. */
const ACCEPTED_COMPRESSION = [compressionIds.zstd, compressionIds.lz4, compressionIds.gzip, compressionIds.snappy]
/** The maximum decompression ratio, needed because `telemetry.max.bytes` limits only the compressed size. */
const EXPANSION_MAX = 8
/**
 * A client's request may arrive early by this fraction of the push interval, because its previous request may have been
 * late.
 */
const INTERVAL_TOLERANCE = 0.2

/** Tells clients which metrics to push, and receives the pushes (KIP-714). Methods throw `KafkaError`. */
export class ClientTelemetry {
  readonly #options: ClientTelemetryOptions
  readonly #subscriptions: Subscriptions
  readonly #instances = new RecentMap<Instance>(INSTANCE_LIMITS)
  readonly #unknownSubscriptions
  readonly #pushes

  constructor(options: ClientTelemetryOptions) {
    const { metrics, logger, clock } = options.platform
    this.#options = options
    this.#subscriptions = new Subscriptions(logger)
    this.#unknownSubscriptions = metrics.counter(telemetryMetrics.unknownSubscriptions)
    this.#pushes = metrics.counter(telemetryMetrics.pushes)
    metrics.observe(telemetryMetrics.instances, () => this.#instances.values(clock.monotonicMs()).length)
  }

  subscribe(askedId: Uuid, client: ClientProperties): MessageInput<GetTelemetrySubscriptionsResponse> {
    const clientInstanceId = askedId === ZERO_UUID ? newUuid(this.#options.platform.random) : askedId
    const instance = this.#instanceOf(clientInstanceId, client)
    this.#takeTurn(instance, 'subscribe')
    return {
      clientInstanceId,
      subscriptionId: instance.subscriptionId,
      acceptedCompressionTypes: ACCEPTED_COMPRESSION,
      pushIntervalMs: instance.intervalMs,
      telemetryMaxBytes: this.#options.bytesMax,
      deltaTemporality: true,
      requestedMetrics: [...instance.prefixes],
    }
  }

  async push(request: PushTelemetryRequest, client: ClientProperties): Promise<void> {
    const { clientInstanceId, terminating, subscriptionId } = request
    if (clientInstanceId === ZERO_UUID || clientInstanceId === METADATA_TOPIC_ID) {
      throw new KafkaError('INVALID_REQUEST', 'the client instance id is reserved')
    }
    const instance = this.#instanceOf(clientInstanceId, client)
    if (instance.isTerminating) throw new KafkaError('INVALID_REQUEST', 'the client has sent its last push already')
    instance.isTerminating = terminating
    if (!terminating) this.#takeTurn(instance, 'push')
    if (subscriptionId !== instance.subscriptionId) {
      this.#unknownSubscriptions.add(1)
      instance.last = undefined
      throw new KafkaError('UNKNOWN_SUBSCRIPTION_ID')
    }
    if (compressionById[request.compressionType] === undefined) {
      instance.last = undefined
      throw new KafkaError('UNSUPPORTED_COMPRESSION_TYPE')
    }
    if (request.metrics.length > this.#options.bytesMax) throw new KafkaError('TELEMETRY_TOO_LARGE')
    // Discard pushes from clients that match no subscription, so that they cannot flood the monitoring system.
    if (request.metrics.length > 0 && instance.prefixes.length > 0) await this.#export(request, instance)
  }

  async #export({ compressionType, metrics }: PushTelemetryRequest, { client }: Instance): Promise<void> {
    const { sink, bytesMax } = this.#options
    if (sink?.clientMetrics === undefined) return
    try {
      const plain = await decompress(compressionById[compressionType]!, metrics, {
        limitBytes: bytesMax * EXPANSION_MAX,
      })
      sink.clientMetrics({ metrics: plain, client })
      this.#pushes.add(1)
    } catch (error) {
      const isTooLarge = error instanceof DecompressionError && error.kind === 'too-large'
      this.#options.platform.logger.debug({ ...client, error }, 'rejected the metrics of a client')
      throw new KafkaError(isTooLarge ? 'TELEMETRY_TOO_LARGE' : 'INVALID_RECORD', undefined, { cause: error })
    }
  }

  /**
   * Enforces the push interval. The first push may come at any time after the subscription, because clients add jitter
   * to it.
   */
  #takeTurn(instance: Instance, kind: 'subscribe' | 'push'): void {
    const atMs = this.#options.platform.clock.monotonicMs()
    const { last, intervalMs } = instance
    const isFirst = last === undefined || (kind === 'push' && last.kind === 'subscribe')
    if (!isFirst && atMs - last.atMs < intervalMs * (1 - INTERVAL_TOLERANCE))
      throw new KafkaError('THROTTLING_QUOTA_EXCEEDED')
    instance.last = { kind, atMs }
  }

  /**
   * Returns the state of a client instance. Every broker computes the same subscription id, so a client may push to any
   * of them.
   */
  #instanceOf(id: Uuid, properties: ClientProperties): Instance {
    const { metadata, platform } = this.#options
    const nowMs = platform.clock.monotonicMs()
    // The key includes the principal, so that one user cannot terminate or throttle another's telemetry.
    const key = `${id} ${properties.principal}`
    const known = this.#instances.get(key, nowMs)
    const client = known?.client ?? { ...properties, client_instance_id: id }
    const wanted = this.#subscriptions.wantedOf(client, metadata.image)
    const subscriptionId = crc32c(Buffer.from(JSON.stringify([id, wanted]))) | 0
    if (known?.subscriptionId === subscriptionId) return known
    return this.#instances.set(key, { ...wanted, client, subscriptionId, last: undefined, isTerminating: false }, nowMs)
  }
}

import { EffectiveConfig, MetadataStorage } from '@ottla/controller'
import { EMPTY_IMAGE, type MetadataPublisher } from '@ottla/metadata'
import { ClientQuotas, windowsOf } from '@ottla/metadata/quota'
import type { Part } from '@ottla/platform'
import type { LogManager } from '@ottla/storage'
import type { BrokerServices } from '../access/broker-services.ts'
import type { BrokerFault } from '../faults/broker-fault.ts'
import { LogLevels, loggingAs } from '../instruments/log-levels.ts'
import { observeTable } from '../instruments/read-metric.ts'
import { sampler } from '../instruments/sampler.ts'
import { observeDiskUsage } from '../monitoring/disk-usage.ts'
import { type Health, healthOf, type NodeFacts, syncHealthOf } from '../monitoring/health.ts'
import { connectionGauges, NodeState, nodeMetrics, nodeStateMetric } from '../monitoring/node-metrics.ts'
import { TopicMeter } from '../replica/topic-meter.ts'
import { RequestLog } from '../server/request-log.ts'
import { RequestMeter } from '../server/request-meter.ts'
import type { SocketServer } from '../server/socket-server.ts'
import { ClientTelemetry } from '../telemetry/client-telemetry.ts'
import { collectorOf } from '../telemetry/collector.ts'
import type { BrokerOptions } from './broker-options.ts'
import type { Cluster } from './cluster.ts'

interface StartedNode {
  readonly cluster: Cluster
  readonly servers: readonly SocketServer[]
  readonly logs: LogManager
}

/** GetTelemetrySubscriptions and PushTelemetry. */
const TELEMETRY_KEYS = [71, 72]

/** The monitoring state that a node's roles share: log levels, meters and health. */
export class NodeMonitor {
  readonly logLevels: LogLevels
  readonly requests: RequestMeter
  /** Detailed metrics cost time on the data path, so they are collected only if something reads them. */
  readonly isDetailed: boolean
  readonly topics: TopicMeter | undefined
  readonly metadataStorage: MetadataStorage
  faults: { readonly fault: BrokerFault | undefined } | undefined
  readonly #options: BrokerOptions
  readonly #requestLog: RequestLog
  #state: number = NodeState.STARTING
  #cluster: Cluster | undefined
  #logs: LogManager | undefined

  constructor(options: BrokerOptions) {
    const { config, telemetry, detailedMetrics } = options
    const { metrics, clock, logger } = options.platform
    const isExported = (collectorOf(config)?.metricsIntervalMs ?? 0) > 0
    this.isDetailed = detailedMetrics ?? (config.metricsListen !== undefined || isExported)
    this.metadataStorage = new MetadataStorage(clock)
    this.logLevels = new LogLevels(logger)
    this.#options = { ...options, platform: { ...options.platform, logger: this.logLevels.root } }
    this.#requestLog = new RequestLog(this.#options.platform, config, telemetry)
    this.requests = new RequestMeter(metrics, clock, { isDetailed: this.isDetailed, log: this.#requestLog })
    this.topics = this.isDetailed ? new TopicMeter(metrics) : undefined
    metrics.observe(nodeStateMetric, () => this.#state)
  }

  get health(): Health {
    return healthOf(this.#facts())
  }

  get syncHealth(): Health {
    return syncHealthOf(this.#facts(), this.#cluster?.isLogCaughtUp ?? false)
  }

  #facts(): NodeFacts {
    const { processRoles, nodeId } = this.#options.config
    return {
      state: this.#state,
      brokerId: processRoles.includes('broker') ? nodeId : undefined,
      image: this.#cluster?.metadata.image ?? EMPTY_IMAGE,
      knowsController: this.#cluster?.knowsController ?? false,
      fault: this.faults?.fault,
      storageFailure:
        this.metadataStorage.reason ??
        (this.#logs?.stalledDirectories.size ? 'a log directory does not respond' : undefined),
    }
  }

  /** As in Kafka, the telemetry APIs are advertised only if client metrics have a receiver. */
  get unlistedApiKeys(): readonly number[] {
    return this.#options.telemetry?.clientMetrics === undefined ? TELEMETRY_KEYS : []
  }

  /** Returns the node's options with the named logger. */
  optionsLoggingAs(name: string): BrokerOptions {
    return { ...this.#options, platform: loggingAs(name, this.#options.platform) }
  }

  brokerServices(
    metadata: MetadataPublisher,
  ): Pick<BrokerServices, 'logLevels' | 'topicMeter' | 'quotas' | 'telemetry'> {
    const { platform, config, telemetry: sink } = this.optionsLoggingAs('kafka.server')
    const windows = windowsOf(config.quotaWindowNum, config.quotaWindowSizeSeconds)
    return {
      logLevels: this.logLevels,
      topicMeter: this.topics,
      quotas: new ClientQuotas({ ...platform, metadata, windows }),
      telemetry: new ClientTelemetry({ platform, metadata, sink, bytesMax: config.telemetryMaxBytes }),
    }
  }

  /** Registers the node's metrics, and returns the monitoring components, which start last and stop first. */
  watch({ cluster, servers, logs }: StartedNode): Part[] {
    const { platform, config } = this.#options
    const { metadata } = cluster
    const effective = new EffectiveConfig(config)
    const applySettings = () => {
      this.#requestLog.config = effective.in(metadata.image)
    }
    applySettings()
    metadata.onMoved(applySettings)
    this.#cluster = cluster
    this.#logs = logs
    const observed = { config, metadata, logs, connections: () => servers.flatMap((server) => [...server.connections]) }
    observeTable(platform.metrics, nodeMetrics, observed)
    observeTable(platform.metrics, connectionGauges, observed)
    const enter = (state: number) => async () => {
      this.#state = state
    }
    const state = { name: 'state', start: enter(NodeState.RUNNING), stop: enter(NodeState.SHUTTING_DOWN) }
    if (!this.isDetailed) return [state]
    const intervalMs = () => effective.in(metadata.image).metricsMeasureIntervalMs
    return [
      sampler(platform, { name: 'disk usage', intervalMs, measure: observeDiskUsage(platform.metrics, logs) }),
      state,
    ]
  }
}

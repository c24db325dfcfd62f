import type { SettingTexts } from '@ottla/platform/config'
import type { BrokerSettings, TopicConfig } from './definitions.ts'
import type { ListenerAddress, QuorumVoter, SecurityProtocol, ServerAddress } from './listeners.ts'

/**
 * The validated, frozen settings of this broker, with camelCase names. Synonyms (log.dir and log.dirs, the three units
 * of log.retention) are merged into one field. An unlimited long is `Infinity`, and an unset setting is `undefined`.
 */
export interface BrokerConfig extends Omit<BrokerSettings, keyof ResolvedSettings>, ResolvedSettings {
  /** The config of a topic without overrides. */
  readonly topicDefaults: TopicConfig
  /** The unparsed values by source, for DescribeConfigs. */
  readonly layers: ConfigLayers
}

/** Fields that are derived from several settings or need further parsing. */
export interface ResolvedSettings {
  /** All listeners, including controller listeners. */
  readonly listeners: readonly ListenerAddress[]
  /**
   * The addresses advertised to clients and brokers, without controller listeners. Port 0 means the port that was
   * bound.
   */
  readonly advertisedListeners: readonly ListenerAddress[]
  /** The controller addresses advertised to other nodes. */
  readonly advertisedControllerListeners: readonly ListenerAddress[]
  readonly controllerListenerNames: readonly string[]
  /** The security protocol of the first controller listener, which this node uses to connect to controllers. */
  readonly controllerSecurityProtocol: SecurityProtocol
  readonly interBrokerListenerName: string
  readonly controllerQuorumVoters: readonly QuorumVoter[]
  readonly controllerQuorumBootstrapServers: readonly ServerAddress[]
  /** `listener.name.NAME.max.connections`, by listener name. */
  readonly maxConnectionsPerListener: ReadonlyMap<string, number>
  readonly maxConnectionsPerIpOverrides: ReadonlyMap<string, number>
  /** The address of the metrics endpoint, or undefined if it is disabled. */
  readonly metricsListen: { readonly host: string; readonly port: number } | undefined
  /** `queued.max.request.bytes`. Never -1, because Ottla replaces "no limit" with a default limit of its own. */
  readonly queuedMaxRequestBytes: number
  readonly nodeId: number
  readonly logDirs: readonly string[]
  /** Maps each log directory as configured, possibly a relative path, to its entry in `logDirs`. */
  readonly logDirPaths: ReadonlyMap<string, string>
  readonly metadataLogDir: string
  /** The log directories that accept no new partitions. */
  readonly cordonedLogDirs: readonly string[]
  readonly logRollMs: number
  readonly logRollJitterMs: number
  /** The retention time of records, or -1 to retain them forever. */
  readonly logRetentionMs: number
  readonly logFlushIntervalMs: number
}

/** Unparsed setting values by source. The static ones come from server.properties and the command line. */
export interface ConfigLayers {
  readonly static: SettingTexts
  readonly dynamicDefault: SettingTexts
  readonly dynamicBroker: SettingTexts
}

/** A warning to log: a constant message and the settings that it concerns. */
export interface ConfigWarning {
  readonly message: string
  readonly settings: readonly string[]
}

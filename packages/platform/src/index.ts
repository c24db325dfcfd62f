export type { Properties } from '@ottla/java-compat/properties'
export { formatProperties, parseProperties } from '@ottla/java-compat/properties'
export { AssertionError, assert, unreachable } from './assert.ts'
export { type BackoffOptions, backoffAfter, OUTAGE_BACKOFF } from './backoff.ts'
export { bufferOf } from './buffer-view.ts'
export type { Clock, Timer } from './clock.ts'
export type { DirectoryEntry, Disk, DiskErrorKind, DiskFile, FileStatus, OpenMode } from './disk/disk.ts'
export { DiskError, SMALL_WRITE_BYTES_MAX } from './disk/disk.ts'
export { MemoryDisk } from './disk/memory-disk.ts'
export { type ReadOnlyFile, UnreadableFileError } from './disk/read-only-file.ts'
export { overwriteContent, replaceContent } from './disk/replace-content.ts'
export type { Part } from './lifecycle.ts'
export { Lifecycle } from './lifecycle.ts'
export type { LogFields, Logger, LogLevel } from './logger.ts'
export { defineLogger } from './logger.ts'
export { maxOf, minOf, pushAll, spliceAll } from './long-lists.ts'
export { HeldBytes, letGo, MemoryPool, SharedMemory, SLICE_BYTES_MAX } from './memory-pool.ts'
export { counter, gauge, histogram } from './metrics/metric-definition.ts'
export type { MetricFamily } from './metrics/metric-registry.ts'
export { MetricRegistry } from './metrics/metric-registry.ts'
export type {
  Counter,
  Gauge,
  Histogram,
  MetricDefinition,
  MetricLabels,
  MetricSample,
  MetricSeries,
  Metrics,
} from './metrics/metrics.ts'
export { defineMetrics } from './metrics/metrics.ts'
export { formatMetricFamily, formatSamples } from './metrics/prometheus-text.ts'
export {
  Mutex,
  /** @deprecated Use `Mutex`. */
  Mutex as Lane,
} from './mutex.ts'
export type {
  ConnectOptions,
  Endpoint,
  ListenOptions,
  Network,
  NetworkErrorKind,
  NetworkListener,
  ReceivedFrames,
  Socket,
  SocketHandlers,
} from './network.ts'
export { isLoopback, NetworkError } from './network.ts'
export { once } from './once.ts'
export { paced, pacedRanges } from './paced.ts'
export type { Platform } from './platform.ts'
export type { Random } from './random.ts'
export { rateLimited } from './rate-limited.ts'
export { boundedName, RecentMap } from './recent-map.ts'
export type { ProviderSources, ResolvedTexts, SettingsOrigin } from './settings/config-providers.ts'
export { ConfigProviderError, ConfigProviders } from './settings/config-providers.ts'
export { splitList } from './settings/split-list.ts'
export { countSituations, noteIfInterrupted, noteSituation } from './situations.ts'
export { sleepOn } from './sleep.ts'
export type { DecodedText } from './text/decode-text.ts'
export { decodeText } from './text/decode-text.ts'
export { measureEditDistance } from './text/edit-distance.ts'
export { messageOf } from './text/error-message.ts'
export { isSecretSetting } from './text/secret-settings.ts'
export { shorten } from './text/shorten.ts'
export { maskUrlPasswords } from './text/url-passwords.ts'
export { matchesWildcard } from './text/wildcard.ts'
export type { TlsClientOptions, TlsIdentity, TlsServerOptions, TlsVersion } from './tls.ts'
export { classifyFailure, type FailureClass, isTransientFailure, TransientError } from './transient.ts'
export { endsWithin, inTurns, nextTurn } from './turns.ts'
export type { Task, TaskTable, Workers, WorkerTasks } from './workers.ts'
export { defineTasks, WorkerLost } from './workers.ts'

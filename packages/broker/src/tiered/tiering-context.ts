import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import { AssertionError, type Clock, type LogFields, type Logger, type Metrics, type Random } from '@ottla/platform'
import { StorageError } from '@ottla/storage'
import { type RemoteStorage, RemoteStorageError } from '@ottla/tiered-storage'
import type { ControllerChecks } from './controller-checks.ts'
import type { MetadataTopic } from './metadata/metadata-topic.ts'
import type { TieringMeter } from './tiering-metrics.ts'

/** The services that the parts of tiered storage share. */
export interface TieringContext {
  readonly brokerId: number
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** A rate-limited logger, because an outage of the store fails the same work for every partition in every round. */
  readonly failureLogger: Logger
  readonly metrics: Metrics
  readonly meter: TieringMeter
  readonly config: () => BrokerConfig
  readonly image: () => MetadataImage
  readonly storage: RemoteStorage
  readonly metadata: MetadataTopic
  readonly checks: ControllerChecks
  /** Aborts when the broker stops. */
  readonly signal: AbortSignal
}

/** Logs failed work that will be retried. The level is `error` if a retry cannot succeed until an operator acts. */
export function logFailure(context: TieringContext, fields: LogFields, error: unknown, message: string): void {
  if (error instanceof AssertionError) throw error
  if (context.signal.aborted) return
  if (typeof fields.topic === 'string' && error instanceof Error) {
    context.meter.noteError(fields.topic, `${message.split(';')[0]}: ${error.message}`, context.clock.now())
  }
  const isLasting =
    (error instanceof RemoteStorageError && error.kind !== 'unavailable') ||
    (error instanceof StorageError && error.kind === 'corrupt')
  context.failureLogger[isLasting ? 'error' : 'warn']({ ...fields, error }, message)
}

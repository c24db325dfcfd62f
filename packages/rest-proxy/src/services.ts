import type { Callers } from '@ottla/http-logins'
import type { Clock, Logger } from '@ottla/platform'
import type { RestLimits } from './limits.ts'
import type { Quota } from './quota.ts'
import type { Schemas } from './records/schemas.ts'
import type { ConsumerInstances } from './v2/consumer-instances.ts'

/** The dependencies that all routes of one server share. */
export interface Services {
  readonly callers: Callers
  readonly instances: ConsumerInstances
  readonly schemas: Schemas
  readonly limits: RestLimits
  readonly quotas: Readonly<Record<'bodyBytes' | 'streams' | 'filters' | 'snapshotKeys', Quota>>
  /** The producer's `max.request.size`. */
  readonly recordBytesMax: number
  /** The proxy's public URL. If it is not set, each request's `Host` header is used. */
  readonly advertisedUrl: string | undefined
  /** Aborted when the server stops. */
  readonly stopping: AbortSignal
  readonly clock: Clock
  readonly logger: Logger
}

import type { Client } from '@ottla/client'
import type { Disk, Logger, Metrics } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'
import type { HostInfo } from '@ottla/streams'
import type { FunctionCatalog } from '../functions/catalog.ts'
import type { Permissions, SqlCaller } from './cluster/caller.ts'
import type { Peers } from './cluster/peers.ts'
import type { QueryOrigin } from './cluster/query-origin.ts'
import type { ProcessingLogs } from './queries/processing-logs.ts'
import type { QueryGaps } from './queries/query-gaps.ts'
import type { SqlSettings } from './settings/sql-settings.ts'

/** The REST API of a Connect worker. */
export interface ConnectApi {
  request(
    method: string,
    path: string,
    caller: SqlCaller,
    body?: object,
  ): Promise<{ readonly status: number; readonly body: unknown }>
}

/** The outside world of a service. With a client on a simulated platform, the whole service runs in the simulator. */
export interface SqlServiceOptions {
  /** The client with the server's own login. The service does not close it. */
  readonly client: Client
  readonly settings: SqlSettings
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
  readonly registry?: RegistryClient | undefined
  /** The built-in and user-defined functions. The default has only the built-in ones. */
  readonly functions?: FunctionCatalog | undefined
  /** The address at which the other servers reach this one. */
  readonly host?: HostInfo | undefined
  readonly peers?: Peers | undefined
  readonly connect?: ConnectApi | undefined
  /** The disk for state stores. The default is the file system. */
  readonly disk?: Disk | undefined
  /** Whether callers have logins of their own, so that their ACLs must be checked. */
  readonly hasLogins?: boolean | undefined
}

/** The parts that all statements and queries of a service share. */
export interface ServiceContext extends SqlServiceOptions {
  readonly functions: FunctionCatalog
  readonly registry: RegistryClient | undefined
  readonly permissions: Permissions
  readonly logs: ProcessingLogs
  readonly gaps: QueryGaps
  /** Returns whether a query writes or has written the topic. */
  readonly isWrittenTopic?: (topic: string) => boolean
  /** Resolves when this server has applied all commands that were written before the call. */
  readonly catchUp?: () => Promise<void>
  readonly originOf?: (queryId: string) => QueryOrigin | undefined
}

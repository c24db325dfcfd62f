import type { MemoryPool } from '@ottla/platform'
import type { LogManager } from '@ottla/storage'
import type { AuditLog } from '../audit/audit-log.ts'
import type { NodeSecurity } from '../authentication/node-security.ts'
import type { BrokerOptions } from './broker-options.ts'
import type { NodeAuthorization } from './node-authorization.ts'
import type { NodeDenials } from './node-denials.ts'
import type { NodeMonitor } from './node-monitor.ts'

/** The services that a node's roles share. */
export interface NodeParts {
  readonly options: BrokerOptions
  readonly authorization: NodeAuthorization
  readonly denials: NodeDenials
  readonly audit: AuditLog | undefined
  readonly logs: LogManager
  readonly security: NodeSecurity
  readonly pool: MemoryPool
  readonly monitor: NodeMonitor
}

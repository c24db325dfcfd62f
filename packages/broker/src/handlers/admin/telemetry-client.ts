import { boundedName } from '@ottla/platform'
import type { RequestContext } from '../../server/context.ts'
import type { ClientProperties } from '../../telemetry/subscriptions.ts'

/** Returns the client's properties under their KIP-714 names, which subscriptions match against. */
export function telemetryClientOf({ connection, clientId, principal, broker }: RequestContext): ClientProperties {
  return {
    client_id: boundedName(clientId ?? ''),
    client_software_name: boundedName(connection.clientSoftwareName),
    client_software_version: boundedName(connection.clientSoftwareVersion),
    client_source_address: connection.remote.host,
    client_source_port: String(connection.remote.port),
    principal,
    node_id: String(broker.brokerId),
  }
}

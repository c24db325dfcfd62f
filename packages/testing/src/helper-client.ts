import { Client, type ClientPlatform } from '@ottla/client'

export { succeeded } from '@ottla/client'
export { Connection } from '@ottla/client/connection'
export {
  brokerHeartbeatApi,
  describeAclsApi,
  describeUserScramCredentialsApi,
  metadataApi,
} from '@ottla/protocol/messages'

/**
 * Creates the client used by `topic`, `group` and the faults. It is in a separate module, so that tests which use only
 * the broker do not load it.
 */
export function helperClient(bootstrapServers: readonly string[], platform: ClientPlatform): Client {
  return new Client({
    bootstrapServers,
    platform,
    clientId: 'ottla-testing',
    enableMetricsPush: false,
    retryBackoffMs: 10,
    retryBackoffMaxMs: 200,
    reconnectBackoffMs: 10,
    reconnectBackoffMaxMs: 200,
  })
}

import { Client, type ClientPlatform } from '@ottla/client'
import { HELPER_SETTINGS } from './helper-settings.ts'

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
  return new Client({ ...HELPER_SETTINGS, bootstrapServers, platform })
}

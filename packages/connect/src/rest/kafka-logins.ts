import type { Client } from '@ottla/client'
import { BrokerLogins, type LoginAccess } from '@ottla/http-logins'
import { HttpError } from '@ottla/http-server'
import { unauthorized } from '@ottla/http-server/api'
import type { Clock } from '@ottla/platform'
import type { Authenticate } from './mount-routes.ts'
import { isOpenToNames, type Permission } from './name-permissions.ts'
import { PROBE_PATHS } from './results.ts'

/**
 * Authenticates callers of the Connect API as broker users. Connectors act with the worker's credentials, so callers
 * need DescribeConfigs or AlterConfigs on the cluster. Brokers report those only to a user who also has Describe.
 * With `isByName`, the same permissions on the group `connect-NAME` apply to that connector.
 */
export function authenticateBrokerUsers(access: LoginAccess, clock: Clock, isByName = false): Authenticate {
  const logins = new BrokerLogins(access, clock, async ({ admin }) => {
    return (await admin.cluster.describe({ includeAuthorizedOperations: true })).authorizedOperations ?? []
  })
  return async ({ method, headers: { authorization }, routeOptions }) => {
    // Health probes send no credentials, and the response reveals nothing about connectors.
    if (PROBE_PATHS.has(routeOptions.url)) return undefined
    const operations = await logins.verify(authorization)
    if (operations === undefined) {
      const message = 'Log in as a Kafka user, with Basic or Bearer in the Authorization header'
      throw unauthorized(message, 'Basic realm="Kafka Connect"')
    }
    const isRead = method === 'GET' || method === 'HEAD'
    if (isByName && isOpenToNames(routeOptions.url) && !operations.includes('alter-configs')) {
      const least = operations.includes('describe-configs') ? 'describe' : 'none'
      return async (names: readonly string[]) =>
        (await logins.withLogin(authorization!, (client) => fetchPermissions(client, names, least))) ?? []
    }
    if (operations.includes(isRead ? 'describe-configs' : 'alter-configs')) return undefined
    throw new HttpError(
      403,
      `This request needs the permission ${isRead ? 'DescribeConfigs' : 'AlterConfigs'} on the cluster, together with Describe`,
    )
  }
}

/** The brokers list no permissions for a group that does not exist, so this tries both operations without effect. */
async function fetchPermissions({ admin }: Client, names: readonly string[], least: Permission): Promise<Permission[]> {
  const resources = names.map((name) => ({ type: 'group', name: `connect-${name}` }) as const)
  const [described, altered] = await Promise.all([
    admin.configs.describe(resources, { names: [] }),
    admin.configs.alter(
      resources.map((resource) => ({ resource, changes: [] })),
      { validateOnly: true },
    ),
  ])
  const isAllowed = ({ error }: (typeof altered)[number]) => {
    if (error === undefined || error.errorName === 'GROUP_AUTHORIZATION_FAILED') return error === undefined
    throw new Error(`permissions by name need the group settings of Kafka 4.0 or later: ${error.message}`, {
      cause: error,
    })
  }
  return names.map((_, index) =>
    isAllowed(altered[index]!) ? 'manage' : isAllowed(described[index]!) ? 'describe' : least,
  )
}

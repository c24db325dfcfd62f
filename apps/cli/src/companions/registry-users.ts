import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { Broker } from '@ottla/broker'
import { settingsByOwner } from '@ottla/client'
import { BrokerLogins, parseUsername } from '@ottla/http-logins'
import type { SchemaRegistryServerOptions } from '@ottla/schema-registry'
import type { Permissions } from '@ottla/security/acl'
import type { CompanionContext } from './companion.ts'

export interface BrokerUsers {
  readonly authenticate: NonNullable<SchemaRegistryServerOptions['authenticate']>
  /** A bearer token that lets other servers in this process read every schema. */
  readonly readToken: string
  /** A token that also registers and deletes the schemas of topics, for a server that checks its callers' permissions. */
  readonly writeToken: string
}

const readsSchemas: Permissions = (operation, type) => operation === 'DESCRIBE' && type === 'TOPIC'
const writesSchemas: Permissions = (operation, type) => ['DESCRIBE', 'WRITE'].includes(operation) && type === 'TOPIC'

/** Authenticates registry callers against the broker, and authorizes them with the broker's ACLs. */
export function createBrokerUsers(
  { access, platform }: CompanionContext,
  broker: Pick<Broker, 'permissionsOf'>,
): BrokerUsers {
  const readToken = randomBytes(32).toString('base64url')
  const readDigest = digestOf(`Bearer ${readToken}`)
  const writeToken = randomBytes(32).toString('base64url')
  const writeDigest = digestOf(`Bearer ${writeToken}`)
  const { client } = settingsByOwner(Object.entries(access.settings))
  const logins = new BrokerLogins({ ...access, client }, platform.clock, (_client, header) =>
    parseUsername(header, access.userClaim),
  )
  return {
    readToken,
    writeToken,
    async authenticate(authorization, clientHost) {
      if (timingSafeEqual(digestOf(authorization ?? ''), readDigest)) return readsSchemas
      if (timingSafeEqual(digestOf(authorization ?? ''), writeDigest)) return writesSchemas
      const username = await logins.verify(authorization)
      return username === undefined ? undefined : broker.permissionsOf({ principal: `User:${username}`, clientHost })
    },
  }
}

function digestOf(header: string): Buffer {
  return createHash('sha256').update(header).digest()
}

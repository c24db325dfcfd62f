import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { Broker } from '@ottla/broker'
import { parseAuthorization } from '@ottla/http-server/api'
import type { SchemaRegistryServerOptions } from '@ottla/schema-registry'
import type { Permissions } from '@ottla/security/acl'
import { BrokerLogins } from './broker-logins.ts'
import type { CompanionContext } from './companion.ts'

export interface BrokerUsers {
  readonly authenticate: NonNullable<SchemaRegistryServerOptions['authenticate']>
  /** Lets the other parts of this process read every schema. */
  readonly readToken: string
}

const readsSchemas: Permissions = (operation, type) => operation === 'DESCRIBE' && type === 'TOPIC'

/** The broker decides who may log in to the registry, and its authorizer what they may do there. */
export function createBrokerUsers(
  { access, platform }: CompanionContext,
  broker: Pick<Broker, 'permissionsOf'>,
): BrokerUsers {
  const readToken = randomBytes(32).toString('base64url')
  const readDigest = digestOf(`Bearer ${readToken}`)
  const logins = new BrokerLogins(access, platform.clock, (_client, header) => parseUsername(header, access.userClaim))
  return {
    readToken,
    async authenticate(authorization, clientHost) {
      if (timingSafeEqual(digestOf(authorization ?? ''), readDigest)) return readsSchemas
      const username = await logins.verify(authorization)
      return username === undefined ? undefined : broker.permissionsOf({ principal: `User:${username}`, clientHost })
    },
  }
}

function digestOf(header: string): Buffer {
  return createHash('sha256').update(header).digest()
}

/** The broker has accepted the header, so a token in it is a JWT with a valid signature. */
export function parseUsername(authorization: string, userClaim: string): string {
  const credentials = parseAuthorization(authorization)
  if (credentials?.scheme === 'basic') return credentials.username
  const payload = credentials?.token.split('.')[1] ?? ''
  const username: unknown = JSON.parse(Buffer.from(payload, 'base64url').toString())[userClaim]
  if (typeof username !== 'string') throw new Error(`the token has no claim ${userClaim} that names the user`)
  return username
}

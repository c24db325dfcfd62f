import { type MetadataRecord, metadataRecord, scramMechanisms } from '@ottla/metadata'
import { asInteger, asList, asString, decodeName, readJson, readSettings, type Source } from './znode-json.ts'

/** The znode name of a default. A client that is really called `<default>` is escaped, so the two do not collide. */
export const DEFAULT_ENTITY = '<default>'

const CLIENT_QUOTAS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate']
const IP_QUOTAS = ['connection_creation_rate']

type Entity = { entityType: string; entityName: string | null }[]

/** Reads the quotas of users, clients and addresses, and the SCRAM credentials, which Kafka stores among them. */
export async function readQuotasAndUsers(source: Source): Promise<MetadataRecord[]> {
  const entitiesIn = async (parent: string, entityType: string, outer: Entity = []) =>
    (await source.znodes.list(`/config/${parent}`)).map((name) => ({
      path: `${parent}/${name}`,
      entity: [...outer, { entityType, entityName: name === DEFAULT_ENTITY ? null : decodeName(name) }],
    }))
  const users = await entitiesIn('users', 'user')
  const pairs = await Promise.all(users.map(({ path, entity }) => entitiesIn(`${path}/clients`, 'client-id', entity)))
  const all = [
    ...users,
    ...pairs.flat(),
    ...(await entitiesIn('clients', 'client-id')),
    ...(await entitiesIn('ips', 'ip')),
  ]
  const records = all.map(async ({ path, entity }) =>
    [...(await readSettings(source, path))].flatMap(([key, text]) => {
      const record = toCredential(entity, key, text) ?? toQuota(entity, key, text)
      if (record !== undefined) return [record]
      source.findings.loss(`znode /config/${path}`, `${key} is not a valid quota or SCRAM credential`)
      return []
    }),
  )
  return (await Promise.all(records)).flat()
}

function toQuota(entity: Entity, key: string, text: string): MetadataRecord | undefined {
  const value = Number(text)
  const isKnown = (entity[0]!.entityType === 'ip' ? IP_QUOTAS : CLIENT_QUOTAS).includes(key)
  if (!isKnown || text.trim() === '' || !Number.isFinite(value) || value < 0) return undefined
  return metadataRecord('clientQuota', 0, { entity, key, value, remove: false })
}

function toCredential([user, client]: Entity, key: string, text: string): MetadataRecord | undefined {
  const [mechanism] = [...scramMechanisms].find(([, { name }]) => name === key) ?? []
  if (mechanism === undefined || client !== undefined || user?.entityType !== 'user' || user.entityName === null)
    return undefined
  const fields = new Map([...text.matchAll(/(\w+)=([^,]+)/g)].map(([, name, value]) => [name, value!]))
  const [salt, storedKey, serverKey] = ['salt', 'stored_key', 'server_key']
    .map((name) => fields.get(name))
    .map((value) => value && Buffer.from(value, 'base64'))
  const iterations = Number(fields.get('iterations'))
  if (!salt || !storedKey || !serverKey || !Number.isInteger(iterations)) return undefined
  return metadataRecord('userScramCredential', 0, {
    name: user.entityName,
    mechanism,
    salt,
    storedKey,
    serverKey,
    iterations,
  })
}

export async function readDelegationTokens(source: Source): Promise<MetadataRecord[]> {
  const read = (id: string) =>
    readJson(source, `/delegation_token/tokens/${id}`, (json) =>
      metadataRecord('delegationToken', 0, {
        owner: decodeName(asString(json.owner, 'owner')),
        // Before Kafka 3.3, users could create tokens only for themselves.
        requester: decodeName(asString(json.tokenRequester ?? json.owner, 'tokenRequester')),
        renewers: asList(json.renewers, 'renewers').map((renewer) => decodeName(asString(renewer, 'a renewer'))),
        issueTimestamp: asInteger(json.issueTimestamp, 'issueTimestamp'),
        maxTimestamp: asInteger(json.maxTimestamp, 'maxTimestamp'),
        expirationTimestamp: asInteger(json.expiryTimestamp, 'expiryTimestamp'),
        tokenId: asString(json.tokenId, 'tokenId'),
      }),
    )
  const tokens = await Promise.all((await source.znodes.list('/delegation_token/tokens')).map(read))
  return tokens.filter((token) => token !== undefined)
}

import { aclWords, type QuotaEntity, succeeded } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import {
  aclResources,
  distinctAcls,
  expandUnits,
  listStreamsNeeds,
  type Needs,
  parseAclHost,
  parsePrincipal,
  requireEnforcedRanges,
  roleOperations,
  rulesOn,
} from '@ottla/operations'
import { findRangeProblem } from '@ottla/security/acl'
import { z } from 'zod'
import { call, listing, name, pageOf } from './call.ts'

const acl = {
  principal: name,
  permission: z.enum(aclWords.permissions),
  operation: z.enum(aclWords.operations),
  resourceType: z.enum(aclWords.resourceTypes),
  resourceName: name,
  patternType: z.enum(aclWords.patternTypes),
  host: name,
}

const access = z.object({
  preset: z.enum(['producer', 'consumer', 'streams']),
  principal: name,
  topics: z.array(name).min(1, 'name at least one topic').max(100),
  outputTopics: z.array(name).max(100).default([]),
  /** The transactional id, the group or the application id. */
  id: name.optional(),
  patternType: z.enum(['literal', 'prefixed']).default('literal'),
})

function listNeeds({ preset, topics, outputTopics, id, patternType }: z.output<typeof access>): Needs {
  const ids = id === undefined ? [] : [id]
  // Kafka would store such a pattern, but it would never match.
  const starred = [...topics, ...outputTopics, ...ids].find(
    (one) => one.includes('*') && (one !== '*' || patternType === 'prefixed'),
  )
  if (starred !== undefined)
    throw new HttpError(
      400,
      `${starred}: * is valid only on its own, as a literal. For a prefix, omit it and choose prefixed`,
    )
  if (preset === 'streams') {
    if (id === undefined) throw new HttpError(400, 'A Streams application needs an application id')
    return listStreamsNeeds({ applicationId: id, inputTopic: topics, outputTopic: outputTopics }, patternType)
  }
  if (outputTopics.length > 0) throw new HttpError(400, 'Only a Streams application has output topics')
  const names = { topic: topics, ...(preset === 'producer' ? { transactionalId: ids } : { group: ids }) }
  return aclResources(names, patternType).map((one) => [[one], roleOperations([preset], one.resourceType)])
}

const mechanism = z.enum(['SCRAM-SHA-256', 'SCRAM-SHA-512'])
const entity = z.partialRecord(z.enum(['user', 'client-id', 'ip']), z.string().nullable())

const entityText = (of: QuotaEntity) =>
  Object.entries(of)
    .map(([type, named]) => `${type} ${named ?? '(default)'}`)
    .join(', ')

export const securityReads = {
  acls: call(listing, async ({ client }, query) => {
    const acls = await client.admin.acls.list()
    const isEnforced = await client.admin.acls.enforcesRanges(acls)
    const rows = acls.map((one) => ({ ...one, problem: findRangeProblem(one.host, isEnforced) }))
    return pageOf(rows, { ...query, sort: query.sort || 'principal' }, (row) => Object.values(row).join(' '))
  }),

  users: call(listing, async ({ client }, query) => {
    const users = succeeded(await client.admin.scramUsers.describe())
    const rows = users.flatMap(({ user, credentials }) => credentials.map((one) => ({ user, ...one })))
    return pageOf(rows, { ...query, sort: query.sort || 'user' }, (row) => row.user)
  }),

  quotas: call(listing, async ({ client }, query) => {
    const rows = (await client.admin.quotas.list()).flatMap(({ entity, values }) =>
      Object.entries(values).map(([quota, value]) => ({ entity, who: entityText(entity), quota, value })),
    )
    return pageOf(rows, { ...query, sort: query.sort || 'who' }, (row) => `${row.who} ${row.quota}`)
  }),
}

export const securityChanges = {
  'create-acl': call(acl, async ({ client }, rule) => {
    const rules = [{ ...rule, host: parseAclHost(rule.host.trim(), 'Host') }]
    await requireEnforcedRanges(client.admin, rules)
    succeeded(await client.admin.acls.create(rules))
  }),

  /** Creates the same ACLs as `ottla acls producer`, `consumer` or `streams`. */
  'grant-access': call(access.shape, async ({ client }, input) => {
    const grantees = {
      permission: 'allow',
      principals: [parsePrincipal(input.principal.trim())],
      hosts: ['*'],
    } as const
    const rules = listNeeds(input).flatMap(([resources, operations]) =>
      resources.flatMap((one) => rulesOn(one, operations, grantees)),
    )
    return { count: succeeded(await client.admin.acls.create(distinctAcls(rules))).length }
  }),

  'delete-acl': call(acl, async ({ client }, rule) => {
    succeeded(succeeded(await client.admin.acls.delete([rule])).flatMap(({ deleted }) => deleted))
  }),

  /** Also changes the password of the user's other mechanism, with which the old one would stay valid. */
  'set-password': call(
    { user: name, mechanism, password: name },
    async ({ client }, credential) => {
      const users = succeeded(await client.admin.scramUsers.describe())
      const present = users.find(({ user }) => user === credential.user)?.credentials ?? []
      const others = present.flatMap(({ mechanism: other, iterations }) =>
        other === 'unknown' || other === credential.mechanism ? [] : { ...credential, mechanism: other, iterations },
      )
      succeeded(await client.admin.scramUsers.set([credential, ...others]))
    },
    ({ user, mechanism }) => ({ user, mechanism }),
  ),

  'delete-password': call({ user: name, mechanism }, async ({ client }, credential) => {
    succeeded(await client.admin.scramUsers.delete([credential]))
  }),

  /** Sets a quota, or removes it if there is no value. A byte rate may be a string with a unit. */
  'set-quota': call(
    { entity, quota: name, value: z.union([z.number(), z.string().trim().min(1)]).optional() },
    async ({ client }, { entity, quota, value: given }) => {
      const value = typeof given === 'string' ? Number(expandUnits(quota, given.replace(/\/s$/, ''))) : given
      if (Number.isNaN(value)) throw new HttpError(400, `The limit '${given}' is not a number`)
      succeeded(await client.admin.quotas.alter([{ entity, values: { [quota]: value } }]))
    },
  ),
}

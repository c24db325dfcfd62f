import { type Acl, type AclFilter, aclWords, succeeded } from '@ottla/client'
import { z } from 'zod'
import { name } from '../routing/input.ts'
import type { Call } from '../routing/route.ts'
import { CLUSTER, clusterRoute, constantOf, listRoute, ResourceLocation, resourceShape } from './resources.ts'

const ACLS = `${CLUSTER}/acls`

const { resourceTypes, patternTypes, permissions, operations } = aclWords

/**
 * A schema that converts a constant of the REST API, such as `DESCRIBE_CONFIGS`, to the admin client's name for it,
 * such as `describe-configs`.
 */
function word<const Word extends string>(words: readonly Word[]) {
  const constants = words.map(constantOf)
  return z.enum(constants).transform((constant) => words[constants.indexOf(constant)]!)
}

const newAcl = z
  .object({
    resource_type: word(resourceTypes),
    resource_name: name,
    pattern_type: word(patternTypes),
    principal: name,
    host: name,
    operation: word(operations),
    permission: word(permissions),
  })
  .transform(
    ({ resource_type, resource_name, pattern_type, ...rest }): Acl => ({
      resourceType: resource_type,
      resourceName: resource_name,
      patternType: pattern_type,
      ...rest,
    }),
  )

/** A deletion must specify `ANY` explicitly, so that a DELETE without a query deletes nothing. */
const deletionFilter = z.strictObject({
  resource_type: word(['any', ...resourceTypes]),
  resource_name: z.string().optional(),
  pattern_type: word(['any', 'match', ...patternTypes]),
  principal: z.string().optional(),
  host: z.string().optional(),
  operation: word(['any', ...operations]),
  permission: word(['any', ...permissions]),
})

const searchFilter = deletionFilter.partial()

const aclShape = resourceShape('KafkaAcl', {
  resource_type: z.string(),
  resource_name: z.string(),
  pattern_type: z.string(),
  principal: z.string(),
  host: z.string(),
  operation: z.string(),
  permission: z.string(),
})

export const aclRoutes = [
  listRoute({
    path: ACLS,
    summary: 'Search ACLs',
    query: searchFilter,
    item: aclShape,
    list: async (call) => (await call.client.admin.acls.list(filterOf(call.query))).map((acl) => aclOf(call, acl)),
  }),
  clusterRoute({
    method: 'POST',
    path: ACLS,
    summary: 'Create an ACL',
    body: newAcl,
    status: 201,
    async handle(call) {
      succeeded(await call.client.admin.acls.create([call.body]))
      call.response.setHeader('location', aclOf(call, call.body).metadata.self)
    },
  }),
  clusterRoute({
    method: 'POST',
    path: `${ACLS}:batch`,
    summary: 'Create ACLs',
    body: z.object({ data: z.array(newAcl) }),
    status: 201,
    async handle({ client, body }) {
      succeeded(await client.admin.acls.create(body.data))
    },
  }),
  clusterRoute({
    method: 'DELETE',
    path: ACLS,
    summary: 'Delete ACLs',
    query: deletionFilter,
    result: z.object({ data: z.array(aclShape) }),
    async handle(call) {
      const [outcome] = succeeded(await call.client.admin.acls.delete([filterOf(call.query)]))
      return { data: succeeded(outcome!.deleted).map(({ acl }) => aclOf(call, acl)) }
    },
  }),
]

function filterOf(query: z.output<typeof searchFilter>): AclFilter {
  const { resource_type: type, resource_name, pattern_type, principal, host, operation, permission } = query
  return {
    ...(type !== undefined && type !== 'any' && { resourceType: type }),
    ...(pattern_type !== undefined && { patternType: pattern_type }),
    ...(operation !== undefined && operation !== 'any' && { operation }),
    ...(permission !== undefined && permission !== 'any' && { permission }),
    // As in Confluent's proxy, an empty string matches everything.
    ...(resource_name && { resourceName: resource_name }),
    ...(principal && { principal }),
    ...(host && { host }),
  }
}

function aclOf(call: Call, acl: Acl): z.output<typeof aclShape> {
  const cluster = ResourceLocation.ofCluster(call)
  const fields = {
    resource_type: constantOf(acl.resourceType),
    resource_name: acl.resourceName,
    pattern_type: constantOf(acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: constantOf(acl.operation),
    permission: constantOf(acl.permission),
  }
  const self = cluster.link(`/acls?${new URLSearchParams(fields)}`).related
  return { ...cluster.head('KafkaAcl'), metadata: { self }, ...fields }
}

import { type ConfigChange, type ConfigResource, type ConfigSetting, type ConfigSource, succeeded } from '@ottla/client'
import { errorBodyOf, HttpError } from '@ottla/http-server'
import { HttpResponse } from '@ottla/http-server/api'
import { z } from 'zod'
import { flag, name } from '../routing/input.ts'
import { explainError } from '../routing/responses.ts'
import type { Call, Route } from '../routing/route.ts'
import { found } from '../topics.ts'
import { brokersOf, namedBroker } from './cluster-routes.ts'
import { CLUSTER, clusterRoute, listRoute, ResourceLocation, resourceShape, TOPIC } from './resources.ts'

/**
 * A config value. Unquoted numbers and booleans are accepted, except numbers beyond 2^53, which have already lost
 * digits.
 */
export const settingValue = z
  .union(
    [
      z.string().max(30_000),
      z.boolean(),
      z
        .number()
        .min(-(2 ** 53))
        .max(2 ** 53),
    ],
    'expected a string',
  )
  .transform(String)
  .nullish()

const sourceNames: Readonly<Record<ConfigSource, string>> = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  'dynamic-broker': 'DYNAMIC_BROKER_CONFIG',
  'dynamic-default-broker': 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'static-broker': 'STATIC_BROKER_CONFIG',
  default: 'DEFAULT_CONFIG',
  'dynamic-broker-logger': 'DYNAMIC_BROKER_LOGGER_CONFIG',
  'client-metrics': 'UNKNOWN',
  group: 'UNKNOWN',
  unknown: 'UNKNOWN',
}

const synonym = { name: z.string(), value: z.string().nullable(), source: z.string() }

const settingFields = {
  ...synonym,
  is_default: z.boolean(),
  is_read_only: z.boolean(),
  is_sensitive: z.boolean(),
  synonyms: z.array(z.object(synonym)),
}

const changeList = z.array(
  z.strictObject({ name, value: settingValue, operation: z.enum(['SET', 'DELETE']).nullish() }),
)
const changes = z.strictObject({ data: changeList, validate_only: flag.nullish() })

type Setting = Omit<ConfigSetting, 'type' | 'documentation'>

/** The kind of resource (topic, broker or cluster) whose configs a group of routes serves. */
interface Owner {
  readonly subject: string
  readonly kind: string
  readonly path: string
  /** The name and schema of the response field that identifies the resource to which a config belongs. */
  readonly field: readonly [name: string, shape: z.ZodType]
  valueOf(resource: ConfigResource): unknown
  locate(cluster: ResourceLocation, resource: ConfigResource, setting: string): ResourceLocation
  named(call: Call): Promise<ConfigResource>
  /** The route that lists the configs of all resources of this kind. */
  readonly all?: { readonly path: string; resources(call: Call): Promise<ConfigResource[]> }
}

const topicOwner: Owner = {
  subject: 'topic',
  kind: 'KafkaTopicConfig',
  path: `${TOPIC}/configs`,
  field: ['topic_name', z.string()],
  valueOf: ({ name }) => name,
  locate: (cluster, { name }, setting) => cluster.child('topics', name).child('configs', setting),
  named: async ({ params }) => ({ type: 'topic', name: params.topic_name! }),
  all: {
    path: `${CLUSTER}/topics/-/configs`,
    resources: async ({ client }) =>
      (await client.admin.topics.list()).flatMap(({ name, isInternal }) => (isInternal ? [] : { type: 'topic', name })),
  },
}

const owners: readonly Owner[] = [
  topicOwner,
  {
    subject: 'broker',
    kind: 'KafkaBrokerConfig',
    path: `${CLUSTER}/brokers/{broker_id}/configs`,
    field: ['broker_id', z.int()],
    valueOf: ({ name }) => Number(name),
    locate: (cluster, { name }, setting) => cluster.child('brokers', name).child('configs', setting),
    named: async (call) => ({ type: 'broker', name: String((await namedBroker(call)).id) }),
    all: {
      path: `${CLUSTER}/brokers/-/configs`,
      resources: async (call) => (await brokersOf(call)).map(({ id }) => ({ type: 'broker', name: String(id) })),
    },
  },
  {
    subject: 'cluster',
    kind: 'KafkaClusterConfig',
    path: `${CLUSTER}/broker-configs`,
    field: ['config_type', z.literal('BROKER')],
    valueOf: () => 'BROKER',
    locate: (cluster, _resource, setting) => cluster.child('broker-configs', setting),
    named: async () => ({ type: 'broker', name: '' }),
  },
]

export const configRoutes = [
  ...owners.flatMap(routesOf),
  listRoute({
    path: `${TOPIC}/default-configs`,
    summary: 'List the configs that a new topic would get',
    item: itemOf(topicOwner),
    async list(call) {
      const resource = await topicOwner.named(call)
      return rowsOf(call, topicOwner, resource, await call.client.admin.configs.ofNewTopic(resource.name))
    },
  }),
  clusterRoute({
    method: 'POST',
    path: `${CLUSTER}/topics/-/configs:alter`,
    summary: 'Alter the configs of several topics; 207 lists those that failed',
    body: changes.extend({ data: z.array(z.strictObject({ topic_name: name, configs: changeList })) }),
    async handle({ client, body, services }) {
      const wanted = body.data.map(({ topic_name: name, configs }) => ({
        resource: { type: 'topic' as const, name },
        changes: changesOf(configs),
      }))
      const outcomes = await client.admin.configs.alter(wanted, { validateOnly: body.validate_only === true })
      const failures = outcomes.flatMap(({ resource, error }) =>
        error === undefined ? [] : { topic_name: resource.name, ...errorBodyOf(explainError(error, services)) },
      )
      return failures.length === 0 ? undefined : new HttpResponse(207, JSON.stringify({ failures }))
    },
  }),
]

function itemOf({ kind, field }: Owner) {
  return resourceShape(kind, settingFields).extend(Object.fromEntries([field]) as object)
}

function routesOf(owner: Owner): Route[] {
  const { subject, path, all } = owner
  const item = itemOf(owner)
  const listOf = async (call: Call) => settingsOf(call, owner, [await owner.named(call)])
  const one = `${path}/{name}`
  const routes = [
    listRoute({ path, summary: `List ${subject} configs`, item, list: listOf }),
    clusterRoute({
      method: 'GET',
      path: one,
      summary: `Get a ${subject} config`,
      result: item,
      async handle(call) {
        const wanted = call.params.name!
        return found(
          (await listOf(call)).find(({ name }) => name === wanted),
          `${subject} config ${wanted}`,
        )
      },
    }),
    clusterRoute({
      method: 'PUT',
      path: one,
      summary: `Set a ${subject} config`,
      body: z.object({ value: settingValue }),
      handle: (call) => alter(call, owner, [changeOf(call.params.name!, call.body.value)]),
    }),
    clusterRoute({
      method: 'DELETE',
      path: one,
      summary: `Reset a ${subject} config`,
      handle: (call) => alter(call, owner, [{ name: call.params.name!, operation: 'delete' }]),
    }),
    clusterRoute({
      method: 'POST',
      path: `${path}:alter`,
      summary: `Alter ${subject} configs`,
      body: changes,
      handle: (call) => alter(call, owner, changesOf(call.body.data), call.body.validate_only === true),
    }),
  ]
  if (all === undefined) return routes
  const list = async (call: Call) => settingsOf(call, owner, await all.resources(call), { skipsRejected: true })
  return [...routes, listRoute({ path: all.path, summary: `List the configs of all ${subject}s`, item, list })]
}

function changesOf(given: z.output<typeof changeList>): ConfigChange[] {
  return given.map(({ name, value, operation }) =>
    operation === 'DELETE' ? { name, operation: 'delete' } : changeOf(name, value),
  )
}

function changeOf(name: string, value: string | null | undefined): ConfigChange {
  if (typeof value !== 'string') throw new HttpError(400, `${name} has no value; DELETE resets a config`)
  return { name, operation: 'set', value }
}

async function alter(call: Call, owner: Owner, changes: readonly ConfigChange[], validateOnly = false): Promise<void> {
  succeeded(await call.client.admin.configs.alter([{ resource: await owner.named(call), changes }], { validateOnly }))
}

/**
 * Describes the configs of resources. With `skipsRejected`, topics that were deleted or are not authorized are omitted.
 */
async function settingsOf(
  call: Call,
  owner: Owner,
  resources: readonly ConfigResource[],
  { skipsRejected = false } = {},
) {
  const outcomes = await call.client.admin.configs.describe(resources, { includeSynonyms: true })
  const skipped = skipsRejected ? ['UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED'] : []
  return succeeded(outcomes.filter(({ error }) => !skipped.includes(error?.errorName ?? ''))).flatMap(
    ({ resource, settings }) => rowsOf(call, owner, resource, settings),
  )
}

function rowsOf(call: Call, owner: Owner, resource: ConfigResource, settings: readonly Setting[]) {
  const cluster = ResourceLocation.ofCluster(call)
  return settings
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map((setting) => ({
      ...owner.locate(cluster, resource, setting.name).head(owner.kind),
      [owner.field[0]]: owner.valueOf(resource),
      ...fieldsOf(setting),
    }))
}

function fieldsOf({ name, value, source, isReadOnly, isSensitive, synonyms }: Setting) {
  return {
    name,
    value,
    is_default: source === 'default',
    is_read_only: isReadOnly,
    is_sensitive: isSensitive,
    source: sourceNames[source],
    synonyms: synonyms.map((one) => ({ name: one.name, value: one.value, source: sourceNames[one.source] })),
  }
}

import { succeeded } from '@ottla/client'
import { HttpResponse } from '@ottla/http-server/api'
import type { Random } from '@ottla/platform'
import { z } from 'zod'
import { rejection } from '../errors.ts'
import { count, instant, mediaTypeOf, name, offset } from '../routing/input.ts'
import { type Call, route } from '../routing/route.ts'
import { existingTopic, partitionIn } from '../topics.ts'
import type { ConsumerInstance } from './consumer-instance.ts'
import type { InstanceName } from './consumer-instances.ts'
import { type Format, formatOf, formatTypes, typeOf } from './formats.ts'
import { instanceRequest, instanceSettingsOf, WAIT_MAX_MS } from './instance-settings.ts'
import { TopicPattern } from './topic-pattern.ts'

const INSTANCE = '/consumers/{group_name}/instances/{instance}'
/** The maximum total size of keys and values in one response. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

const topicName = name.max(249)
const partition = z.object({ topic: topicName, partition: count })
const partitions = z.object({ partitions: z.array(partition) })
const position = partition.extend({ offset, metadata: z.string().max(8_000).nullish() })
const place = z.object({ topic: z.string(), partition: z.int() })
const optionalLimit = z.coerce.number().int().optional()

export const consumerRoutes = [
  route({
    method: 'POST',
    path: '/consumers/{group_name}',
    summary: 'Create a consumer instance',
    body: instanceRequest,
    result: z.object({ instance_id: z.string(), base_uri: z.string() }),
    async handle({ body, caller, params, services, baseUrl }) {
      const [group, name] = [params.group_name!, body?.name ?? body?.id ?? newName(caller.client.random)]
      const uri = `${baseUrl}/consumers/${encodeURIComponent(group)}/instances/${encodeURIComponent(Buffer.from(name).toString())}`
      services.instances.create({ caller, group, name }, instanceSettingsOf(group, body ?? {}, services))
      return { instance_id: name, base_uri: uri }
    },
  }),
  route({
    method: 'DELETE',
    path: INSTANCE,
    summary: 'Delete a consumer instance',
    handle: (call) => call.services.instances.delete(nameOf(call)),
  }),
  route({
    method: 'POST',
    path: `${INSTANCE}/subscription`,
    summary: 'Subscribe to topics',
    body: z.strictObject({ topics: z.array(topicName).nullish(), topic_pattern: z.string().nullish() }),
    async handle(call) {
      const { topics, topic_pattern: pattern } = call.body
      if ((typeof pattern === 'string') === Array.isArray(topics)) {
        throw rejection('illegalState', 'a subscription has either topics or a topic_pattern')
      }
      await use(call, async (instance) => {
        // Check authorization now: the consumer would wait for a forbidden topic as if it did not exist yet.
        const described = await call.client.admin.topics.describe([...new Set(topics)])
        succeeded(described.filter(({ error }) => error?.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION'))
        await instance.subscribe(topics ?? new TopicPattern(pattern!))
      })
    },
  }),
  route({
    method: 'GET',
    path: `${INSTANCE}/subscription`,
    summary: 'Get the subscription',
    result: z.object({ topics: z.array(z.string()) }),
    handle: (call) => use(call, async (instance) => ({ topics: [...instance.subscription] })),
  }),
  route({
    method: 'DELETE',
    path: `${INSTANCE}/subscription`,
    summary: 'Unsubscribe',
    handle: (call) => use(call, (instance) => instance.unsubscribe()),
  }),
  route({
    method: 'POST',
    path: `${INSTANCE}/assignments`,
    summary: 'Assign partitions',
    body: partitions,
    handle: (call) =>
      use(call, async (instance) => {
        const wanted = call.body.partitions
        for (const topic of new Set(wanted.map((one) => one.topic))) {
          const described = await existingTopic(call.client, topic)
          for (const one of wanted) if (one.topic === topic) partitionIn(described, topic, one.partition)
        }
        await instance.assign([...new Map(wanted.map((one) => [`${one.topic}-${one.partition}`, one])).values()])
      }),
  }),
  route({
    method: 'GET',
    path: `${INSTANCE}/assignments`,
    summary: 'Get the assigned partitions',
    result: z.object({ partitions: z.array(place) }),
    handle: (call) => use(call, async (instance) => ({ partitions: instance.assignment })),
  }),
  route({
    method: 'GET',
    path: `${INSTANCE}/records`,
    summary: 'Read records',
    query: z.object({ timeout: optionalLimit, max_bytes: optionalLimit }),
    result: z.array(place.extend({ key: z.unknown(), value: z.unknown(), offset: z.int() })),
    resultTypes: formatTypes,
    handle: (call) =>
      use(call, async (instance, isDeleted) => {
        const { format, timeoutMs } = instance.settings
        const { timeout = -1, max_bytes: maxBytes = -1 } = call.query
        requireAccepted(format, call.request.headers.accept)
        const text = await instance.read({
          timeoutMs: Math.min(timeout > 0 ? timeout : timeoutMs, WAIT_MAX_MS),
          bytesMax: maxBytes > 0 ? Math.min(maxBytes, RESPONSE_BYTES_MAX) : RESPONSE_BYTES_MAX,
          isAbandoned: () => call.response.destroyed || call.services.stopping.aborted || isDeleted(),
        })
        return new HttpResponse(200, text, typeOf(format))
      }),
  }),
  route({
    method: 'POST',
    path: `${INSTANCE}/offsets`,
    summary: 'Commit offsets',
    body: z
      .strictObject({ offsets: z.array(position).nullish().describe('The last records that were handled') })
      .nullish(),
    result: z.array(z.unknown()),
    async handle(call) {
      // Adds 1 to each offset: the REST API takes the offset of the last consumed record, whereas Kafka stores the
      // offset of the next one.
      const offsets = call.body?.offsets?.map((one) => ({
        ...one,
        offset: one.offset + 1,
        metadata: one.metadata ?? '',
      }))
      await use(call, (instance) => instance.commit(offsets))
      return []
    },
  }),
  route({
    method: 'GET',
    path: `${INSTANCE}/offsets`,
    summary: 'Get committed offsets',
    body: partitions.optional(),
    result: z.object({ offsets: z.array(place.extend({ offset: z.int(), metadata: z.string() })) }),
    async handle(call) {
      const committed = await use(call, (instance) => instance.committed(call.body?.partitions))
      return { offsets: committed.map(({ leaderEpoch: _epoch, ...one }) => one) }
    },
  }),
  route({
    method: 'POST',
    path: `${INSTANCE}/positions`,
    summary: 'Seek to offsets or times',
    body: z.strictObject({
      offsets: z.array(position).nullish(),
      timestamps: z.array(partition.extend({ timestamp: instant })).nullish(),
    }),
    handle(call) {
      const byOffset = (call.body.offsets ?? []).map((one) => ({ ...one, to: one.offset }))
      const byTime = (call.body.timestamps ?? []).map((one) => ({ ...one, to: { timestampMs: one.timestamp } }))
      return use(call, (instance) => instance.seek([...byOffset, ...byTime]))
    },
  }),
  seekRoute('beginning', 'earliest'),
  seekRoute('end', 'latest'),
]

function seekRoute(end: string, to: 'earliest' | 'latest') {
  return route({
    method: 'POST',
    path: `${INSTANCE}/positions/${end}`,
    summary: `Seek to the ${end}`,
    body: partitions,
    handle: (call) =>
      use(call, (instance) => {
        // As in Java's consumer, an empty list means all assigned partitions.
        const chosen = call.body.partitions.length === 0 ? instance.assignment : call.body.partitions
        return instance.seek(chosen.map((one) => ({ ...one, to })))
      }),
  })
}

function newName(random: Random): string {
  return `rest-consumer-${Buffer.from(random.bytes(16)).toString('hex')}`
}

function nameOf({ caller, params }: Call): InstanceName {
  return { caller, group: params.group_name!, name: params.instance! }
}

function use<T>(call: Call, work: (instance: ConsumerInstance, isDeleted: () => boolean) => Promise<T>): Promise<T> {
  return call.services.instances.use(nameOf(call), work)
}

/** Throws if `Accept` names only formats other than the instance's. */
function requireAccepted(format: Format, accept = ''): void {
  const named = accept.split(',').flatMap((entry) => formatOf(mediaTypeOf(entry)) ?? [])
  if (named.length === 0 || named.includes(format)) return
  throw rejection('formatMismatch', `the instance has the format ${format}, so Accept has to be ${typeOf(format)}`)
}

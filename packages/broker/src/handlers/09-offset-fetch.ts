import { errorCodes, KafkaError, type MessageInput, ZERO_UUID } from '@ottla/protocol'
import {
  type OffsetFetchRequest,
  type OffsetFetchRequestGroup,
  type OffsetFetchRequestTopics,
  type OffsetFetchResponse,
  type OffsetFetchResponseGroup,
  offsetFetchApi,
} from '@ottla/protocol/messages'
import type { TopicAccess } from '../access/topics.ts'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'
import { ResponseBudget } from '../server/limits/message-limits.ts'
import { mapInChunks } from './admin/map-in-chunks.ts'

const GROUPS_FROM = 8
const TOPIC_IDS_FROM = 10
/** The first version with a top-level error code. Earlier versions repeat the error on each partition. */
const ERROR_CODE_FROM = 2

type Group = MessageInput<OffsetFetchResponseGroup>
type GroupTopic = NonNullable<Group['topics']>[number]

/** Handles OffsetFetch: returns committed offsets, for one group before version 8 and for several from then on. */
export const handler = defineHandler<OffsetFetchRequest, OffsetFetchResponse>({
  api: offsetFetchApi,

  async handle(request, context) {
    const groups = groupsOf(request, context.apiVersion)
    const budget = new ResponseBudget('offsets')
    const answers = await mapInChunks(groups, (group) => fetchGroup(group, request.requireStable, budget, context))
    budget.check()
    return context.apiVersion >= GROUPS_FROM ? { groups: answers } : single(answers[0]!, groups[0]!, context.apiVersion)
  },

  failed(request, errorCode, { apiVersion }) {
    const groups = groupsOf(request, apiVersion)
    if (apiVersion >= GROUPS_FROM) return { groups: groups.map(({ groupId }) => ({ groupId, errorCode })) }
    return single({ errorCode }, groups[0]!, apiVersion)
  },
})

function groupsOf(request: OffsetFetchRequest, apiVersion: number): OffsetFetchRequestGroup[] {
  if (apiVersion >= GROUPS_FROM) return request.groups
  const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null
  return [{ groupId: request.groupId, memberId: null, memberEpoch: -1, topics }]
}

async function fetchGroup(
  group: OffsetFetchRequestGroup,
  requireStable: boolean,
  budget: ResponseBudget,
  { access, apiVersion }: RequestContext,
): Promise<Group> {
  const { groups, topics, rights } = access
  const hasIds = apiVersion >= TOPIC_IDS_FROM
  const known: OffsetFetchRequestTopics[] = []
  const rejected: GroupTopic[] = []
  try {
    const authorized = groups.withId('DESCRIBE', group.groupId)
    for (const topic of group.topics ?? []) {
      const found = hasIds ? topics.withId('DESCRIBE', topic.topicId) : topics.named('DESCRIBE', topic.name)
      if (typeof found !== 'string') known.push({ ...topic, name: found.name })
      // Offsets of a deleted topic can still be fetched by name.
      else if (found === 'UNKNOWN_TOPIC_OR_PARTITION') known.push(topic)
      else rejected.push(rejectedTopic(topic, errorCodes[found]))
    }
    const wanted = { group: { ...group, topics: group.topics === null ? null : known }, requireStable }
    const answer = await authorized.run<Group>((shard) => {
      // Limit the response size, because a request can list the same group many times and ask for all its offsets each
      // time.
      if (budget.isExceeded) return { records: [], response: {} }
      const outcome = shard.fetchOffsets(wanted)
      // A read-only operation returns its response synchronously.
      for (const { partitions = [] } of (outcome.response as OffsetFetchResponseGroup).topics ?? []) {
        budget.add(partitions.length)
      }
      return outcome
    })
    const visible = (answer.topics ?? []).filter(({ name }) => rights.sees('DESCRIBE', 'TOPIC', name ?? ''))
    return {
      ...answer,
      topics: [...(hasIds ? visible.flatMap((topic) => withId(topic, topics)) : visible), ...rejected],
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    // Java consumers before 3.9 treat COORDINATOR_NOT_AVAILABLE as fatal in this response.
    const isUnavailable = error.errorName === 'COORDINATOR_NOT_AVAILABLE'
    return { groupId: group.groupId, errorCode: isUnavailable ? errorCodes.NOT_COORDINATOR : error.code }
  }
}

/** Adds the topic id. A deleted topic has no id, so it is dropped. */
function withId(topic: GroupTopic, topics: TopicAccess): GroupTopic[] {
  const found = topics.named('DESCRIBE', topic.name ?? '')
  return typeof found === 'string' ? [] : [{ ...topic, topicId: found.id }]
}

function rejectedTopic({ name, topicId, partitionIndexes }: OffsetFetchRequestTopics, errorCode: number): GroupTopic {
  return { name, topicId, partitions: partitionIndexes.map((partitionIndex) => noOffset(partitionIndex, errorCode)) }
}

function single({ topics = [], errorCode = 0 }: Group, group: OffsetFetchRequestGroup, apiVersion: number) {
  if (errorCode === 0 || apiVersion >= ERROR_CODE_FROM) return { topics, errorCode }
  return {
    topics: (group.topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => noOffset(partitionIndex, errorCode)),
    })),
  }
}

function noOffset(partitionIndex: number, errorCode: number) {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode }
}

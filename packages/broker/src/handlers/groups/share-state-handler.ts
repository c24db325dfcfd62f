import { type Outcome, type SharePartitionId, type ShareStateShard, sharePartitionKey } from '@ottla/coordinator'
import { type ApiSpec, KafkaError, type MessageInput, type Uuid } from '@ottla/protocol'
import { defineHandler, type Handler } from '../../server/handler.ts'
import { errorFields } from './share-group-gate.ts'

interface StateRequest {
  readonly groupId: string
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly { readonly partition: number }[] }[]
}

type AskedOf<Request extends StateRequest> = Request['topics'][number]['partitions'][number]

/**
 * The partition limit of one request. All its operations are in flight together, and each holds kilobytes of memory.
 */
const PARTITIONS_MAX = 25_000

/** Creates a handler for an API that brokers send to the share coordinator. Each partition gets its own result. */
export function shareStateHandler<Request extends StateRequest, Response>(
  api: ApiSpec<Request, Response>,
  operate: (shard: ShareStateShard, id: SharePartitionId, asked: AskedOf<Request>) => Outcome<object> | Outcome<void>,
): Handler<Request, Response> {
  return defineHandler<Request, Response>({
    api,

    async handle({ groupId, topics }, context) {
      const { states } = context.access.cluster('CLUSTER_ACTION').shares
      if (topics.reduce((count, { partitions }) => count + partitions.length, 0) > PARTITIONS_MAX) {
        throw new KafkaError('POLICY_VIOLATION', `One request may name at most ${PARTITIONS_MAX} share partitions.`)
      }
      const answer = async (topicId: Uuid, asked: AskedOf<Request>) => {
        const { partition } = asked
        const id = { groupId, topicId, partition }
        try {
          if (groupId === '') throw new KafkaError('INVALID_GROUP_ID')
          const run = (shard: ShareStateShard) => operate(shard, id, asked) as Outcome<object | undefined>
          return { ...(await states.run(sharePartitionKey(id), run)), partition }
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error
          return { partition, ...errorFields(error) }
        }
      }
      const answering = topics.map(async ({ topicId, partitions }) => ({
        topicId,
        partitions: await Promise.all(partitions.map((asked) => answer(topicId, asked))),
      }))
      // The operations are now ordered in the log. Let the next request start, so that writes for many partitions share
      // one append.
      context.accepted()
      return { results: await Promise.all(answering) } as MessageInput<Response>
    },

    failed({ topics }, errorCode) {
      const results = topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => ({ partition, ...errorFields(errorCode) })),
      }))
      return { results } as MessageInput<Response>
    },
  })
}

import { liveEndpoint, SHARE_GROUP_STATE } from '@ottla/metadata'
import { type ErrorName, errorCodes, errorText, isUuid, KafkaError } from '@ottla/protocol'
import { type FindCoordinatorRequest, type FindCoordinatorResponse, findCoordinatorApi } from '@ottla/protocol/messages'
import type { Access } from '../access/access.ts'
import type { AuthorizedGroup } from '../access/groups.ts'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'
import { mapInChunks } from './admin/map-in-chunks.ts'

const KeyType = { GROUP: 0, TRANSACTION: 1, SHARE: 2 } as const
const MANY_KEYS_FROM = 4
const SHARE_FROM = 6

/**
 * Handles FindCoordinator: returns the coordinator of a group, a transactional id or a share partition. The first
 * request creates the coordinator's internal topic.
 */
export const handler = defineHandler<FindCoordinatorRequest, FindCoordinatorResponse>({
  api: findCoordinatorApi,

  async handle(request, context) {
    const { keyType } = request
    if (context.apiVersion < MANY_KEYS_FROM) return find(request.key, keyType, context)
    const coordinators = await mapInChunks(request.coordinatorKeys, async (key) => ({
      key,
      ...(await find(key, keyType, context)),
    }))
    return { coordinators }
  },

  failed(request, errorCode, { apiVersion }) {
    const nowhere = { errorCode, nodeId: -1, host: '', port: -1 }
    if (apiVersion < MANY_KEYS_FROM) return nowhere
    return { coordinators: request.coordinatorKeys.map((key) => ({ key, ...nowhere })) }
  },
})

async function find(key: string, keyType: number, { access, broker, connection, apiVersion }: RequestContext) {
  const isForMany = apiVersion >= MANY_KEYS_FROM
  let kept: CoordinatorLookup | undefined
  try {
    kept = coordinatorLookupFor(key, keyType, access, apiVersion)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return nowhere(error.errorName, !isForMany)
  }
  if (kept === undefined) {
    const isShare = keyType === KeyType.SHARE
    // As in Kafka, a malformed share partition key gets an error code without a message.
    return nowhere('INVALID_REQUEST', !isShare || !isForMany)
  }
  try {
    const { brokerId } = await kept.findCoordinator()
    const endpoint = liveEndpoint(broker.metadata.image, brokerId, connection.listenerName)
    if (endpoint === undefined) return nowhere('COORDINATOR_NOT_AVAILABLE')
    const { host, port } = endpoint
    // Kafka sets the message to "NONE" in single-key responses.
    const errorMessage = apiVersion >= 1 && !isForMany ? 'NONE' : ''
    return { errorCode: errorCodes.NONE, errorMessage, nodeId: brokerId, host, port }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    // `InternalTopics` has already logged why the coordinator's internal topic is not available.
    return nowhere('COORDINATOR_NOT_AVAILABLE')
  }
}

type CoordinatorLookup = Pick<AuthorizedGroup, 'findCoordinator'>

/**
 * Authorizes the key and returns its coordinator lookup, or `undefined` if the key or its type is invalid. Throws if
 * the caller is not authorized.
 */
function coordinatorLookupFor(
  key: string,
  keyType: number,
  access: Access,
  apiVersion: number,
): CoordinatorLookup | undefined {
  if (keyType === KeyType.GROUP) return access.groups.withId('DESCRIBE', key)
  if (keyType === KeyType.TRANSACTION) return access.transactions.withId('DESCRIBE', key)
  if (keyType !== KeyType.SHARE) return undefined
  const { coordinatorTopics } = access.cluster('CLUSTER_ACTION')
  if (apiVersion < SHARE_FROM || !isSharePartition(key)) return undefined
  return { findCoordinator: () => coordinatorTopics.placeOf(SHARE_GROUP_STATE, key) }
}

/** Whether a key has the form GROUP:TOPIC-ID:PARTITION. The group id may itself contain colons. */
function isSharePartition(key: string): boolean {
  const match = /^.+:([^:]+):(\d+)$/.exec(key)
  return match !== null && isUuid(match[1]!)
}

function nowhere(errorName: ErrorName, hasText = true) {
  const errorMessage = hasText ? errorText(errorName) : ''
  return { errorCode: errorCodes[errorName], errorMessage, nodeId: -1, host: '', port: -1 }
}

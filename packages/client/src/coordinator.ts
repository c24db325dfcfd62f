import { KafkaError } from '@ottla/protocol'
import { findCoordinatorApi } from '@ottla/protocol/messages'
import type { Connection } from './connection/connection.ts'
import { describeCode } from './errors.ts'
import type { Router } from './routing.ts'

const keyTypes = { group: 0, transaction: 1 } as const
export type CoordinatorKind = keyof typeof keyTypes
/** The first FindCoordinator version that takes several keys. */
const MANY_FROM = 4

/** Finds the coordinator of a group or transactional id. Throws the broker's `KafkaError` if there is none. */
export async function findCoordinator(
  connection: Connection,
  kind: CoordinatorKind,
  key: string,
): Promise<{ readonly nodeId: number }> {
  const [found] = await findCoordinators(connection, kind, [key])
  if (found instanceof KafkaError) throw found
  return { nodeId: found! }
}

/** Returns the coordinator id or error of each key, in order. Uses one request if the broker supports batching. */
export async function findCoordinators(
  connection: Connection,
  kind: CoordinatorKind,
  keys: readonly string[],
): Promise<(number | KafkaError)[]> {
  const keyType = keyTypes[kind]
  const isForMany = connection.versionFor(findCoordinatorApi) >= MANY_FROM
  const answers = isForMany
    ? (await connection.send(findCoordinatorApi, { coordinatorKeys: [...keys], keyType })).coordinators
    : await Promise.all(keys.map((key) => connection.send(findCoordinatorApi, { key, keyType })))
  // The response lists the coordinators in request order.
  return keys.map((key, index) => {
    const { nodeId = -1, errorCode = -1 } = answers[index] ?? {}
    return describeCode(errorCode, `cannot find the coordinator of ${kind} ${key}`) ?? nodeId
  })
}

/** The error for a coordinator that has left the cluster. Brokers may still name it for a short time. */
export function goneCoordinator(nodeId: number): KafkaError {
  return new KafkaError(
    'COORDINATOR_NOT_AVAILABLE',
    `the coordinator, broker ${nodeId}, is not in the cluster at the moment`,
  )
}

/** Connects to the coordinator of a group or transactional id. Throws a `KafkaError` if there is none. */
export async function coordinatorOf(
  router: Router,
  kind: CoordinatorKind,
  key: string,
): Promise<{ brokerId: number; connection: Connection }> {
  const { nodeId } = await findCoordinator(await router.anyConnection(), kind, key)
  if (!router.metadata.brokers.has(nodeId)) await router.metadata.refresh(await router.anyConnection(), [])
  if (!router.metadata.brokers.has(nodeId)) throw goneCoordinator(nodeId)
  return { brokerId: nodeId, connection: await router.connectionTo(nodeId) }
}

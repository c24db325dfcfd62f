import { type Admin, type Client, QuorumAdmin, type QuorumDescription } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import { metadataApi } from '@ottla/protocol/messages'
import { findBrokerFaults } from './broker-faults.ts'
import { liveBrokerIds } from './brokers.ts'
import { namePartitions } from './gaps.ts'
import { unhealthyPartitions } from './topics.ts'

/** A problem that the partitions' metadata does not show, or a check that could not be made. */
export interface HealthFinding {
  readonly problem:
    | 'no controller'
    | 'controller down'
    | 'broker down'
    | 'broker faulty'
    | 'broker unreachable'
    | 'disk failed'
    | 'disk full'
    | 'writes fail'
    | 'below min ISR'
    | 'unknown'
  /** The id of the node, if the finding is about one. */
  readonly node: number | null
  /** A sentence for the operator. */
  readonly detail: string
  /** Set if the check needs a permission that the user lacks. */
  readonly isDenied?: boolean
}

export type HealthStatus = 'healthy' | 'unhealthy' | 'unknown'

type StorageOutcome = Awaited<ReturnType<Admin['logDirs']['describe']>>[number]

const PING_TIMEOUT_MS = 5_000
const CONTROLLER_TIMEOUT_MS = 5_000
/** Voters fetch at least twice a second, even from an idle leader. */
const VOTER_SILENCE_MS_MAX = 10_000
/** A disk with less free space has no room for one batch of the default maximum size. */
const USABLE_BYTES_MIN = 1024 * 1024

/**
 * Checks the partitions, the brokers' disks and the controllers. Without an active controller, brokers keep serving the
 * last metadata that they got, so that alone cannot show that a cluster is healthy.
 */
export async function checkHealth(client: Client) {
  const { admin } = client
  const [topics, brokerIds] = await Promise.all([admin.topics.list(), liveBrokerIds(admin)])
  const partitions = unhealthyPartitions(topics)
  const belowMinimum = await checkMinIsr(admin, partitions)
  const [controllers, storage, faults] = await Promise.all([
    checkControllers(client, brokerIds),
    admin.logDirs.describe(brokerIds, []),
    findBrokerFaults(client),
  ])
  const assigned = new Set(topics.flatMap((topic) => topic.partitions.flatMap(({ replicas }) => replicas)))
  const down = [...assigned]
    .filter((id) => !brokerIds.includes(id) && !faults.has(id))
    .sort((one, other) => one - other)
    .map((node): HealthFinding => ({ problem: 'broker down', node, detail: `broker ${node} is down or fenced` }))
  const faulty = [...faults].map(([node, detail]): HealthFinding => ({ problem: 'broker faulty', node, detail }))
  const findings = [...controllers, ...faulty, ...down, ...checkStorage(storage), ...belowMinimum]
  return { status: healthStatus(findings, partitions.length), findings, partitions }
}

export function healthStatus(findings: readonly HealthFinding[], unhealthyPartitionCount: number): HealthStatus {
  if (unhealthyPartitionCount > 0 || findings.some(({ problem }) => problem !== 'unknown')) return 'unhealthy'
  return findings.length > 0 ? 'unknown' : 'healthy'
}

/** Uses a connection of its own, because a broker serves each connection in order, and other requests may keep one busy. */
export async function pingBroker(client: Client, id: number): Promise<void> {
  const connection = await client.connectionTo(id, 'control:probe')
  await connection.send(metadataApi, { topics: [] })
}

/** Tries each broker once, so that the caller need not wait for a dead one at every later step. */
export async function findUnreachable(client: Client, brokerIds: readonly number[]): Promise<Map<number, KafkaError>> {
  const unreachable = new Map<number, KafkaError>()
  const probe = async (id: number) => {
    const reason = await new Promise<string | undefined>((resolve, reject) => {
      const timer = client.clock.setTimer(PING_TIMEOUT_MS, () => resolve(`timed out after ${PING_TIMEOUT_MS} ms`))
      void pingBroker(client, id)
        .then(
          () => resolve(undefined),
          (error: unknown) =>
            error instanceof KafkaError || error instanceof ConnectionError ? resolve(error.message) : reject(error),
        )
        .finally(() => timer.cancel())
    })
    if (reason !== undefined) unreachable.set(id, new KafkaError('NETWORK_EXCEPTION', reason))
  }
  await Promise.all(brokerIds.map(probe))
  return unreachable
}

/** Asks the active controller through each broker, because a broker that is cut off from it has stale metadata. */
export async function checkControllers(client: Client, brokerIds: readonly number[]): Promise<HealthFinding[]> {
  const responses = await Promise.all(brokerIds.map((id) => describeQuorumAt(client, id)))
  const errors = responses.filter((response) => response instanceof Error)
  // A cluster that uses ZooKeeper has no quorum.
  if (errors.some((error) => error instanceof ConnectionError && error.kind === 'unsupported-version')) return []
  if (errors.some(isDenied)) return [denied('the controllers')]
  const quorum = responses.find((response): response is QuorumDescription => !!response && !(response instanceof Error))
  if (quorum === undefined) {
    const detail = 'no active controller responds, so the leaders and in-sync replicas of all partitions are unknown'
    return [{ problem: 'no controller', node: null, detail }]
  }
  const cutOff = brokerIds.flatMap((node, index): HealthFinding[] => {
    const detail = `broker ${node} does not reach the active controller, so its metadata may be stale`
    return responses[index] instanceof Error ? [{ problem: 'unknown', node, detail }] : []
  })
  // The times are those of the leader's clock, and the leader reports the present as its own last fetch.
  const nowMs = quorum.voters
    .map(({ lastFetchMs = 0 }) => lastFetchMs)
    .reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY)
  const silent = quorum.voters.flatMap(({ id: node, lastFetchMs }): HealthFinding[] => {
    if (node === quorum.leaderId || (lastFetchMs !== undefined && nowMs - lastFetchMs <= VOTER_SILENCE_MS_MAX))
      return []
    return [{ problem: 'controller down', node, detail: `controller ${node} does not follow the active controller` }]
  })
  return [...cutOff, ...silent]
}

/** Returns `undefined` if the broker itself is unreachable. */
async function describeQuorumAt(client: Client, brokerId: number): Promise<QuorumDescription | Error | undefined> {
  let isConnected = false
  const quorum = new QuorumAdmin({
    metadata: client.metadata,
    retrying: (attempt) => attempt(),
    async send(api, request) {
      // A broker holds this request while it looks for a controller, which would block a shared connection.
      const connection = await client.connectionTo(brokerId, 'control:health')
      isConnected = true
      return connection.send(api, request, { timeoutMs: CONTROLLER_TIMEOUT_MS })
    },
  })
  try {
    return await quorum.describe()
  } catch (error) {
    if (!(error instanceof KafkaError || error instanceof ConnectionError)) throw error
    return isConnected ? error : undefined
  }
}

/** Returns the findings in the brokers' responses to `admin.logDirs.describe`. */
export function checkStorage(outcomes: readonly StorageOutcome[]): HealthFinding[] {
  const findings = outcomes.flatMap((outcome): HealthFinding[] => {
    const node = outcome.brokerId
    if (outcome.error !== undefined) {
      const { message } = outcome.error.cause instanceof Error ? outcome.error.cause : outcome.error
      const detail = `broker ${node} does not respond: ${message}`
      return isDenied(outcome.error) ? [] : [{ problem: 'broker unreachable', node, detail }]
    }
    return outcome.directories.flatMap(({ path, error, usableBytes, writeFailure }): HealthFinding[] => {
      const where = `${path} of broker ${node}`
      if (error !== undefined)
        return [{ problem: 'disk failed', node, detail: `the log directory ${where} has failed` }]
      if (writeFailure !== undefined) {
        return [{ problem: 'writes fail', node, detail: `writes to ${where} fail: ${writeFailure}` }]
      }
      const isFull = usableBytes !== undefined && usableBytes < USABLE_BYTES_MIN
      return isFull ? [{ problem: 'disk full', node, detail: `the disk of ${where} is full, so writes fail` }] : []
    })
  })
  return outcomes.some(({ error }) => isDenied(error)) ? [...findings, denied('the disks')] : findings
}

/** Says which of the under-replicated partitions reject writes. They count as unhealthy even if that cannot be read. */
async function checkMinIsr(admin: Admin, unhealthy: ReturnType<typeof unhealthyPartitions>): Promise<HealthFinding[]> {
  const led = unhealthy.filter(({ leader }) => leader !== null)
  const resources = [...new Set(led.map(({ topic }) => topic))].map((name) => ({ type: 'topic', name }) as const)
  const minimums = new Map<string, number>()
  for (const described of await admin.configs.describe(resources, { names: ['min.insync.replicas'] })) {
    if (described.error === undefined) minimums.set(described.resource.name, Number(described.settings[0]?.value))
  }
  const below = led.filter(({ topic, isr }) => isr.length < (minimums.get(topic) ?? 0))
  const detail = `writes with acks=all to ${namePartitions(below)} fail, because fewer than min.insync.replicas are in sync`
  return below.length === 0 ? [] : [{ problem: 'below min ISR', node: null, detail }]
}

function isDenied(error: Error | undefined): boolean {
  return error instanceof KafkaError && error.errorName === 'CLUSTER_AUTHORIZATION_FAILED'
}

function denied(what: string): HealthFinding {
  return {
    problem: 'unknown',
    node: null,
    detail: `${what} cannot be checked without the DESCRIBE permission on the cluster`,
    isDenied: true,
  }
}

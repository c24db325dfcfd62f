import { Connection } from '@ottla/client/connection'
import type { SeededRandom } from '@ottla/platform/simulated'
import { errorNameOf, KafkaError } from '@ottla/protocol'
import {
  findCoordinatorApi,
  metadataApi,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import type { Delivery, ShareLedger, Stay } from '../../checkers/groups/share-ledger.ts'
import { demand } from '../../checkers/violation.ts'
import type { ClusterStage } from '../cluster/cluster-stage.ts'
import { isOfCluster } from '../cluster/cluster-work.ts'

export const GROUP = 'workers'
export const QUEUE = 'jobs'
export const LOCK_MS = 2_000

const [ACCEPT, RELEASE, REJECT] = [1, 2, 3]
const REQUEST_TIMEOUT_MS = 3_000

interface Session {
  readonly connection: Connection
  readonly brokerId: number
  readonly topicId: string
  readonly partition: number
  readonly stay: Stay
  epoch: number
}

/**
 * A share group member that sends raw requests, so that it knows their exact timing. It fails records, freezes and
 * crashes.
 */
export class ShareWorker {
  readonly #stage: ClusterStage
  readonly #name: string
  readonly #ledgers: readonly ShareLedger[]
  readonly #random: SeededRandom
  #memberEpoch = 0
  #assigned: readonly { readonly topicId: string; readonly partition: number }[] = []

  constructor(stage: ClusterStage, name: string, ledgers: readonly ShareLedger[]) {
    this.#stage = stage
    this.#name = name
    this.#ledgers = ledgers
    this.#random = stage.world.random.fork(name)
  }

  async run(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      for (const step of [() => this.#heartbeat(), () => this.#stay()]) {
        await step().catch((error: unknown) => {
          if (!isOfCluster(error)) throw error
        })
      }
      await this.#stage.world.sleep(50)
    }
  }

  async #heartbeat(): Promise<void> {
    const request = { keyType: 0, coordinatorKeys: [GROUP] }
    const found = await this.#on(this.#anyBroker(), (connection) => connection.send(findCoordinatorApi, request))
    const heartbeat = {
      groupId: GROUP,
      memberId: this.#name,
      memberEpoch: this.#memberEpoch,
      subscribedTopicNames: [QUEUE],
    }
    const answer = await this.#on(found.coordinators[0]!.nodeId, (connection) =>
      connection.send(shareGroupHeartbeatApi, heartbeat),
    )
    this.#memberEpoch = answer.memberEpoch
    if (answer.assignment === null) return
    this.#assigned = answer.assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => ({ topicId, partition })),
    )
  }

  /** Runs one share session on one partition. Closing the connection simulates a crash. */
  async #stay(): Promise<void> {
    if (this.#assigned.length === 0) return
    const { topicId, partition } = this.#random.pick(this.#assigned)
    const { leaderId: brokerId } = await this.#on(this.#anyBroker(), (connection) => leaderOf(connection, partition))
    await this.#on(brokerId, async (connection) => {
      const session = { connection, brokerId, topicId, partition, stay: { worker: this.#name, doubts: [] }, epoch: 0 }
      for (let round = this.#random.integer(12); round >= 0; round -= 1) {
        const held = await this.#fetch(session)
        if (this.#random.chance(0.03)) return
        await this.#stage.world.sleep(this.#random.chance(0.05) ? LOCK_MS * 1.5 : this.#random.integer(300))
        if (held.size > 0) await this.#acknowledge(session, held)
      }
    })
  }

  async #fetch(session: Session): Promise<Map<number, Delivery>> {
    const { world } = this.#stage
    const { connection, topicId, partition, stay } = session
    const epochBefore = await ownEpochOf(session)
    const askedMs = world.nowMs
    const answer = await connection.send(shareFetchApi, {
      ...this.#head(session),
      maxWaitMs: 200,
      maxRecords: 1 + this.#random.integer(12),
      shareAcquireMode: this.#random.integer(2),
      topics: [{ topicId, partitions: [{ partitionIndex: partition }] }],
    })
    const receivedMs = world.nowMs
    const found = checked(answer, stay, this.#stage.faults.length > 0)
    const leaderEpoch = (await ownEpochOf(session)) === epochBefore ? epochBefore : undefined
    const sent = [...batches(found?.records ?? new Uint8Array())]
    const held = new Map<number, Delivery>()
    for (const { firstOffset, lastOffset, deliveryCount } of found?.acquiredRecords ?? []) {
      for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
        const isSent = sent.some(
          (batch) => batch.baseOffset <= offset && offset <= batch.lastOffset && batch.isCrcValid(),
        )
        demand(isSent, () => `${this.#name} has acquired offset ${offset} without getting its record`)
        const delivery = { stay, deliveryCount, leaderEpoch, askedMs, receivedMs }
        this.#ledgers[partition]!.delivered(offset, delivery)
        held.set(offset, delivery)
      }
    }
    return held
  }

  async #acknowledge(session: Session, held: ReadonlyMap<number, Delivery>): Promise<void> {
    const { connection, topicId, partition, stay } = session
    const ledger = this.#ledgers[partition]!
    const acknowledgementBatches = Array.from(held, ([offset, delivery]) => {
      // Some records fail on every delivery.
      const type =
        offset % 23 === 0 ? RELEASE : this.#random.pick([ACCEPT, ACCEPT, ACCEPT, ACCEPT, ACCEPT, RELEASE, REJECT])
      ledger.verdictSent(offset, delivery, type === ACCEPT)
      return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }
    })
    const topics = [{ topicId, partitions: [{ partitionIndex: partition, acknowledgementBatches }] }]
    checked(await connection.send(shareAcknowledgeApi, { ...this.#head(session), topics }), stay)
    const atMs = this.#stage.world.nowMs
    const { leaderEpoch } = await leaderOf(connection, partition)
    for (const { firstOffset, acknowledgeTypes } of acknowledgementBatches) {
      if (acknowledgeTypes[0] !== RELEASE) ledger.finished(firstOffset, atMs, leaderEpoch)
    }
  }

  #head(session: Session) {
    session.epoch += 1
    return { groupId: GROUP, memberId: this.#name, shareSessionEpoch: session.epoch - 1 }
  }

  #anyBroker(): number {
    return this.#random.pick(this.#stage.plan.brokerIds)
  }

  async #on<Result>(brokerId: number, act: (connection: Connection) => Promise<Result>): Promise<Result> {
    if (brokerId < 0) throw new KafkaError('BROKER_NOT_AVAILABLE')
    const { network, clock, logger } = this.#stage.world.node(this.#name).platform
    const { node, port } = this.#stage.cluster.node(brokerId)
    const timeouts = { connectTimeoutMs: REQUEST_TIMEOUT_MS, requestTimeoutMs: REQUEST_TIMEOUT_MS }
    const connection = await Connection.open({
      network,
      clock,
      logger,
      host: node.name,
      port,
      clientId: this.#name,
      ...timeouts,
    })
    try {
      return await act(connection)
    } finally {
      connection.close()
    }
  }
}

async function leaderOf(connection: Connection, partition: number) {
  const { topics } = await connection.send(metadataApi, { topics: [{ name: QUEUE }] })
  const found = topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)
  if (found === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
  return found
}

/** Returns the leader epoch if the session's broker believes that it leads the partition. */
async function ownEpochOf({ connection, brokerId, partition }: Session): Promise<number | undefined> {
  const { leaderId, leaderEpoch } = await leaderOf(connection, partition)
  return leaderId === brokerId ? leaderEpoch : undefined
}

/**
 * Returns the only partition of a response, or throws its error. After a fault, a replaced share coordinator may not know
 * the partition's state. Kafka's error for missing state is UNKNOWN_SERVER_ERROR, which clients retry.
 */
function checked<Partition extends { readonly errorCode: number; readonly errorMessage: string | null }>(
  answer: { readonly errorCode: number; readonly responses: readonly { readonly partitions: readonly Partition[] }[] },
  stay: Stay,
  mayLackState = false,
): Partition | undefined {
  const partition = answer.responses[0]?.partitions[0]
  demand(answer.errorCode !== 0 || stay.doubts.length === 0, () => stay.doubts[0]!)
  const errorName = errorNameOf(answer.errorCode || (partition?.errorCode ?? 0))
  const lacksState = mayLackState && partition?.errorMessage?.includes('uninitialized share partition') === true
  demand(errorName !== 'UNKNOWN_SERVER_ERROR' || lacksState, () => `${stay.worker} received ${errorName}`)
  if (errorName !== 'NONE') throw new KafkaError(errorName)
  return partition
}

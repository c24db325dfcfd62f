import { setTimeout as delay } from 'node:timers/promises'
import { Connection, ConnectionError } from '@ottla/client/connection'
import { NodeClock, NodeNetwork } from '@ottla/platform/node'
import { describeTransactionsApi, listOffsetsApi, metadataApi, offsetFetchApi } from '@ottla/protocol/messages'
import type { History } from './history.ts'
import type { LoadedNodes } from './loaded-nodes.ts'
import { GROUP_COORDINATOR, leaderOf, type Outages, TRANSACTION_COORDINATOR } from './outages.ts'
import { GROUP, TOPIC, TRANSACTIONAL_ID } from './topic.ts'

/** The polling interval, which is also the shortest measurable outage. */
const PAUSE_MS = 50
const LATEST = -1

/**
 * Continuously polls each node for leadership and coordinator availability. A partition is available while the leader
 * of its latest known epoch returns its end offset. An isolated leader counts until its successor responds.
 */
export class Watcher {
  /** The node that most recently responded as each partition's leader or as each coordinator. */
  readonly servers = new Map<string, number>()
  /** Called when a node's view of the leaders and ISRs changes. */
  onChange: ((line: string) => void) | undefined
  readonly #views = new Map<number, string>()
  readonly #nodes: LoadedNodes
  readonly #history: History
  readonly #outages: Outages
  readonly #epochs = new Map<number, number>()

  constructor(nodes: LoadedNodes, history: History, outages: Outages) {
    this.#nodes = nodes
    this.#history = history
    this.#outages = outages
  }

  async run(signal: AbortSignal): Promise<void> {
    // Use two connections per node, so that a coordinator waiting for replication does not delay the leader checks.
    await Promise.all(
      this.#nodes.ids.flatMap((id) => [
        this.#watch(
          id,
          signal,
          (connection) => this.#askEnds(id, connection),
          () => this.#saw(id, 'does not answer'),
        ),
        this.#watch(id, signal, (connection) => this.#askCoordinators(id, connection)),
      ]),
    )
  }

  async #watch(
    nodeId: number,
    signal: AbortSignal,
    ask: (connection: Connection) => Promise<void>,
    onSilence?: () => void,
  ): Promise<void> {
    const { host, port } = this.#nodes.node(nodeId)
    const platform = { network: new NodeNetwork(), clock: new NodeClock() }
    const options = { ...platform, host, port, clientId: 'watcher', connectTimeoutMs: 1_000, requestTimeoutMs: 2_000 }
    let connection: Connection | undefined
    try {
      while (!signal.aborted) {
        try {
          if (connection?.isOpen !== true) connection = await Connection.open(options)
          await ask(connection)
        } catch (error) {
          if (!(error instanceof ConnectionError)) throw error
          onSilence?.()
        }
        await delay(PAUSE_MS)
      }
    } finally {
      connection?.close()
    }
  }

  async #askEnds(nodeId: number, connection: Connection): Promise<void> {
    const { topics } = await connection.send(metadataApi, { topics: [{ name: TOPIC }], allowAutoTopicCreation: false })
    const known = topics[0]?.partitions ?? []
    this.#saw(
      nodeId,
      known.map((one) => `leader ${one.leaderId} epoch ${one.leaderEpoch} ISR ${one.isrNodes}`).join(' | '),
    )
    const partitions = known
      .filter(({ leaderId }) => leaderId === nodeId)
      .map(({ partitionIndex, leaderEpoch }) => ({
        partitionIndex,
        currentLeaderEpoch: leaderEpoch,
        timestamp: LATEST,
      }))
    if (partitions.length === 0) return
    const askedMs = performance.now()
    const answer = await connection.send(listOffsetsApi, { replicaId: -1, topics: [{ name: TOPIC, partitions }] })
    for (const { partitionIndex: partition, errorCode, offset: end } of answer.topics[0]!.partitions) {
      if (errorCode !== 0) continue
      const leaderEpoch = partitions.find(({ partitionIndex }) => partitionIndex === partition)!.currentLeaderEpoch
      this.#history.ends.push({ partition, nodeId, leaderEpoch, end, askedMs })
      if (leaderEpoch < (this.#epochs.get(partition) ?? 0)) continue
      this.#epochs.set(partition, leaderEpoch)
      this.#served(leaderOf(partition), nodeId)
    }
  }

  async #askCoordinators(nodeId: number, connection: Connection): Promise<void> {
    const [{ groups }, { transactionStates }] = await Promise.all([
      connection.send(offsetFetchApi, { groups: [{ groupId: GROUP, topics: null }] }),
      connection.send(describeTransactionsApi, { transactionalIds: [TRANSACTIONAL_ID] }),
    ])
    if (groups[0]?.errorCode === 0) this.#served(GROUP_COORDINATOR, nodeId)
    if (transactionStates[0]?.errorCode === 0) this.#served(TRANSACTION_COORDINATOR, nodeId)
  }

  #saw(nodeId: number, view: string): void {
    if (this.#views.get(nodeId) !== view) this.onChange?.(`node ${nodeId}: ${view}`)
    this.#views.set(nodeId, view)
  }

  #served(subject: string, nodeId: number): void {
    this.servers.set(subject, nodeId)
    this.#outages.note(subject)
  }
}

import type { Uuid } from '@ottla/protocol'
import {
  addRaftVoterApi,
  type DescribeQuorumResponse,
  describeQuorumApi,
  removeRaftVoterApi,
} from '@ottla/protocol/messages'
import type { Router } from '../routing.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'

/** The result of `admin.quorum.describe`. */
export interface QuorumDescription {
  /** The id of the active controller. */
  readonly leaderId: number
  /** The epoch of the active controller. */
  readonly leaderEpoch: number
  /** The offset after the last committed record of the metadata log. */
  readonly highWatermark: number
  /** The controllers that vote. */
  readonly voters: readonly QuorumReplica[]
  /** The nodes that replicate the metadata log without voting, such as brokers. */
  readonly observers: readonly QuorumReplica[]
  /** The voters' endpoints; empty if the broker is too old to report them. */
  readonly nodes: readonly {
    /** The id of the node. */
    readonly id: number
    /** The addresses of the node's controller listeners. */
    readonly endpoints: readonly VoterEndpoint[]
  }[]
}

/** The replication progress of one voter or observer of the metadata log. */
export interface QuorumReplica {
  /** The id of the node. */
  readonly id: number
  /** The id of the directory that holds the node's metadata log. */
  readonly directoryId: Uuid
  /** The offset after the last metadata record that the node has. */
  readonly logEndOffset: number
  /**
   * The time of the replica's last fetch, in milliseconds since the epoch; `undefined` if the leader does not know it.
   */
  readonly lastFetchMs: number | undefined
  /** When the node last had all of the leader's records, in milliseconds since 1970; `undefined` if that is unknown. */
  readonly lastCaughtUpMs: number | undefined
}

/** A controller listener: its name and address. */
export interface VoterEndpoint {
  /** The name of the listener, such as `CONTROLLER`. */
  readonly name: string
  /** The host name or IP address of the listener. */
  readonly host: string
  /** The port of the listener. */
  readonly port: number
}

/** Identifies a controller by node id and directory id. */
export interface Voter {
  /** The id of the node. */
  readonly id: number
  /** The `directory.id` in the `meta.properties` file of the voter's metadata log directory. */
  readonly directoryId: Uuid
}

/**
 * The interface through which a `QuorumAdmin` sends its requests. It is backed by a client, or by a direct connection
 * to the quorum leader.
 */
export interface QuorumRouter extends Pick<Router, 'send' | 'retrying'> {
  readonly metadata: Pick<Router['metadata'], 'clusterId'>
}

const METADATA_TOPIC = '__cluster_metadata'
const timeoutMs = 30_000

/** Describes the KRaft quorum and changes its voters. Available as `client.admin.quorum`. */
export class QuorumAdmin {
  readonly #router: QuorumRouter

  constructor(router: QuorumRouter) {
    this.#router = router
  }

  /** Returns the quorum's leader, and the replication progress of its voters and observers. */
  describe(): Promise<QuorumDescription> {
    return this.#router.retrying(async () => {
      const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }]
      const response = await this.#router.send(describeQuorumApi, { topics })
      throwIfFailed(response.errorCode, response.errorMessage)
      const found = response.topics[0]?.partitions[0]
      throwIfFailed(found?.errorCode ?? -1, found?.errorMessage)
      const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = found!
      return {
        leaderId,
        leaderEpoch,
        highWatermark,
        voters: currentVoters.map(replicaOf),
        observers: observers.map(replicaOf),
        nodes: response.nodes.map(({ nodeId: id, listeners: endpoints }) => ({ id, endpoints })),
      }
    })
  }

  /** Promotes a controller from observer to voter (KIP-853). */
  addVoter({ id, directoryId }: Voter, endpoints: readonly VoterEndpoint[]): Promise<void> {
    return this.#router.retrying(async () => {
      const response = await this.#router.send(addRaftVoterApi, {
        clusterId: this.#router.metadata.clusterId,
        timeoutMs,
        voterId: id,
        voterDirectoryId: directoryId,
        listeners: [...endpoints],
      })
      throwIfFailed(response.errorCode, response.errorMessage)
    })
  }

  /** Removes a controller from the voters (KIP-853). */
  removeVoter({ id, directoryId }: Voter): Promise<void> {
    return this.#router.retrying(async () => {
      const { clusterId } = this.#router.metadata
      const request = { clusterId, voterId: id, voterDirectoryId: directoryId }
      const response = await this.#router.send(removeRaftVoterApi, request)
      throwIfFailed(response.errorCode, response.errorMessage)
    })
  }
}

type ReplicaState = DescribeQuorumResponse['topics'][number]['partitions'][number]['currentVoters'][number]

function replicaOf(state: ReplicaState): QuorumReplica {
  const known = (timeMs: number) => (timeMs < 0 ? undefined : timeMs)
  return {
    id: state.replicaId,
    directoryId: state.replicaDirectoryId,
    logEndOffset: state.logEndOffset,
    lastFetchMs: known(state.lastFetchTimestamp),
    lastCaughtUpMs: known(state.lastCaughtUpTimestamp),
  }
}

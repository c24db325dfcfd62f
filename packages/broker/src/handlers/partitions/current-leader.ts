import type { ErrorName } from '@ottla/protocol'
import type { AuthorizedTopic } from '../../access/authorized.ts'
import type { RequestContext } from '../../server/context.ts'

/** The current leader of a partition, returned to a client that asked the wrong broker (KIP-951). */
export interface CurrentLeader {
  readonly leaderId: number
  readonly leaderEpoch: number
}

export interface NodeEndpoint {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/** Collects the leader hints of one response, and the endpoints of those leaders. */
export class LeaderHints {
  readonly #context: RequestContext
  /** Created on first use, because nearly all responses have no hints. */
  #leaderIds: Set<number> | undefined

  constructor(context: RequestContext) {
    this.#context = context
  }

  /** Returns the partition's current leader, or `undefined` if the error is not about leadership. */
  of(errorName: ErrorName, topic: AuthorizedTopic | undefined, partition: number): CurrentLeader | undefined {
    if (errorName !== 'NOT_LEADER_OR_FOLLOWER' && errorName !== 'FENCED_LEADER_EPOCH') return undefined
    const image = topic && this.#context.access.topics.latest(topic)?.partitions[partition]
    if (image === undefined) return undefined
    this.#leaderIds ??= new Set()
    if (image.leader >= 0) this.#leaderIds.add(image.leader)
    return { leaderId: image.leader, leaderEpoch: image.leaderEpoch }
  }

  /** Returns the hinted leaders' endpoints for the listener that the client is connected to. */
  endpoints(): NodeEndpoint[] {
    if (this.#leaderIds === undefined) return []
    const { broker, connection } = this.#context
    const endpoints: NodeEndpoint[] = []
    for (const nodeId of this.#leaderIds) {
      const node = broker.metadata.image.brokers.get(nodeId)
      const endpoint = node?.endpoints.find(({ name }) => name === connection.listenerName)
      if (node === undefined || endpoint === undefined) continue
      endpoints.push({ nodeId, host: endpoint.host, port: endpoint.port, rack: node.rack })
    }
    return endpoints
  }
}

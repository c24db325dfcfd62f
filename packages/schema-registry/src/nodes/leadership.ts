import {
  type Client,
  coordinatorLink,
  type Generation,
  GroupMembership,
  type GroupProtocol,
  type Round,
} from '@ottla/client'
import { type Clock, type Logger, messageOf, type Timer } from '@ottla/platform'
import { RegistryError } from '../registry/registry-error.ts'
import {
  chooseLeader,
  decodeAssignment,
  decodeIdentity,
  encodeAssignment,
  encodeIdentity,
  type NodeIdentity,
  urlOf,
} from './node-identity.ts'

export interface LeadershipOptions {
  readonly client: Client
  readonly groupId: string
  /** The address at which other nodes reach this one. */
  readonly address: Pick<NodeIdentity, 'scheme' | 'host' | 'port'>
  /** Whether this node can be elected leader. */
  readonly isEligible: boolean
  readonly onElected?: () => void
  readonly clock: Clock
  readonly logger: Logger
}

export interface Leader {
  readonly url: string
  readonly isSelf: boolean
  /** Callbacks that are each called once, when the local node learns that a new leader has replaced this one. */
  readonly onReplaced: Set<() => void>
}

const SESSION_MS = 10_000
/** The heartbeat interval, which bounds how long a node takes to learn of a new leader. */
const HEARTBEAT_MS = 1_000
const REBALANCE_MS = 30_000
const JOIN_AGAIN_AFTER_MS = 10_000

/**
 * Elects the registry leader through a Kafka group. The result only determines where writes are sent: a node that
 * wrongly believes it is the leader is fenced by the topic (see `SchemasWriter`).
 */
export class Leadership implements GroupProtocol {
  readonly type = 'sr'
  /** Incremented whenever this node learns that it is no longer the leader. */
  term = 0
  readonly #options: LeadershipOptions
  readonly #url: string
  readonly #link: ReturnType<typeof coordinatorLink>
  readonly #member: GroupMembership
  #leader: Leader | undefined
  /** The reason why there is no leader, if one is known. */
  #problem: string | undefined
  #waiting: (() => void)[] = []
  #joining: Timer | undefined

  constructor(options: LeadershipOptions) {
    const { client, groupId, clock, logger } = options
    this.#options = options
    this.#url = urlOf(options.address)
    this.#link = coordinatorLink(client.cluster, groupId, `sr ${this.#url}`)
    this.#member = new GroupMembership({
      groupId,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      heartbeatIntervalMs: HEARTBEAT_MS,
      protocol: this,
      link: this.#link,
      clock,
      logger,
      onFailed: (error) => this.#failed(error),
    })
    this.#member.start()
  }

  /** Whether this node is the leader, as far as it knows. */
  get isSelf(): boolean {
    return this.#leader?.isSelf === true
  }

  /** Returns the leader, waiting up to `withinMs` for an election to finish. */
  async leader(withinMs: number): Promise<Leader> {
    const { clock } = this.#options
    const deadline = clock.monotonicMs() + withinMs
    while (this.#leader === undefined) {
      const leftMs = deadline - clock.monotonicMs()
      if (leftMs <= 0) {
        const why = this.#problem ?? 'the registry nodes have not elected a leader yet'
        throw new RegistryError('noLeader', `No registry can write at the moment: ${why}`)
      }
      await new Promise<void>((resolve) => {
        const timer = clock.setTimer(leftMs, resolve)
        this.#waiting.push(() => {
          timer.cancel()
          resolve()
        })
      })
    }
    return this.#leader
  }

  /** Gives up leadership. Call it when this node's writes are fenced because another node has taken over. */
  resign(): void {
    this.#change(undefined)
    this.#member.rejoin('another registry node is the leader')
  }

  async close(): Promise<void> {
    this.#joining?.cancel()
    this.#change(undefined)
    await this.#member.leave('the registry stops')
    this.#link.close()
  }

  protocols() {
    const { address, isEligible } = this.#options
    return [{ name: 'v0', metadata: encodeIdentity({ ...address, isEligible, isLeader: this.isSelf }) }]
  }

  assign({ members }: Round): ReadonlyMap<string, Uint8Array> {
    const known = members.flatMap(({ memberId, metadata }) => {
      const identity = decodeIdentity(metadata)
      return identity === undefined ? [] : [{ memberId, identity }]
    })
    const urls = new Set(known.map(({ identity }) => urlOf(identity)))
    if (urls.size < known.length) {
      // A node that was killed and restarted appears twice for a few seconds.
      this.#options.logger.info({ urls: [...urls] }, 'several registry nodes advertise the same address')
    }
    const assignment = encodeAssignment(chooseLeader(known))
    return new Map(members.map(({ memberId }) => [memberId, assignment]))
  }

  onAssigned(assignment: Uint8Array, { generationId }: Generation): void {
    const { leader } = decodeAssignment(assignment)
    this.#problem = leader === undefined ? 'no registry node is eligible to be the leader' : undefined
    const url = leader === undefined ? undefined : urlOf(leader)
    if (url !== this.#leader?.url) {
      this.#options.logger.info({ leader: url, generationId }, 'the registry nodes have elected a leader')
    }
    if (url === undefined) this.#change(undefined)
    else if (url !== this.#leader?.url) this.#change({ url, isSelf: url === this.#url, onReplaced: new Set() })
  }

  onLost(): void {
    this.#change(undefined)
  }

  #change(leader: Leader | undefined): void {
    if (this.isSelf && leader?.isSelf !== true) this.term += 1
    const before = this.#leader
    this.#leader = leader
    for (const notify of [...(before?.onReplaced ?? [])]) notify()
    if (leader === undefined) return
    const waiting = this.#waiting
    this.#waiting = []
    for (const wake of waiting) wake()
    if (leader.isSelf) this.#options.onElected?.()
  }

  /**
   * Handles a failure to join the group and schedules a retry. The cause may be a missing ACL that is granted later.
   */
  #failed(error: unknown): void {
    const { groupId, clock, logger } = this.#options
    this.#change(undefined)
    this.#problem = `the group ${groupId} cannot be joined: ${messageOf(error)}`
    logger.error({ groupId, error }, 'the group of the registries cannot be joined; trying again')
    this.#joining = clock.setTimer(JOIN_AGAIN_AFTER_MS, () => this.#member.start())
  }
}

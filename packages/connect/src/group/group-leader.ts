import type { Round } from '@ottla/client'
import { type Clock, type Logger, maxOf } from '@ottla/platform'
import type { ConfigState } from '../storage/config-state.ts'
import type { Job } from '../storage/job.ts'
import { assignEagerly, CooperativeAssignor, type Member, type Plan } from './assignor.ts'
import { decodeMetadata, EAGER, encodeAssignment, protocolNames } from './wire.ts'

export interface GroupLeaderOptions {
  readonly url: string
  readonly state: ConfigState
  readonly delayMaxMs: number
  /** Reads the config topic up to an offset. Resolves to false if it times out. */
  readonly catchUp: (offset: number) => Promise<boolean>
  readonly clock: Clock
  readonly logger: Logger
}

/** Computes the assignment in rebalances in which this worker is the group leader. */
export class GroupLeader {
  /** The URL of the worker that runs each connector and task. */
  readonly owners = new Map<Job, string>()
  /**
   * Whether the last rebalance revoked any connectors or tasks. Members stop the revoked ones before they join the next
   * rebalance.
   */
  hasRevoked = false
  readonly #options: GroupLeaderOptions
  readonly #assignor: CooperativeAssignor

  constructor(options: GroupLeaderOptions) {
    this.#options = options
    this.#assignor = new CooperativeAssignor(options.delayMaxMs)
  }

  resign(): void {
    this.#assignor.forget()
    this.hasRevoked = false
    this.owners.clear()
  }

  async assign(round: Round): Promise<Map<string, Uint8Array>> {
    const { url, state, catchUp } = this.#options
    const members = this.#membersOf(round)
    const version = (protocolNames as readonly string[]).indexOf(round.protocolName)
    const newestOffset = maxOf(members.map(({ configOffset }) => configOffset))
    const isLeaderBehind = !(await catchUp(newestOffset))
    const { shares, delayMs } = isLeaderBehind ? assignEagerly(members, []) : this.#plan(version, members)
    const configOffset = Math.max(newestOffset, state.offset)
    const common = { version, isLeaderBehind, leader: round.memberId, leaderUrl: url, configOffset, delayMs }
    return new Map(
      shares.map(({ member, added, revoked }) => [
        member.memberId,
        encodeAssignment({ ...common, jobs: added, revoked }),
      ]),
    )
  }

  #plan(version: number, members: readonly Member[]): Plan {
    const { state, clock } = this.#options
    const jobs = state.jobs()
    const plan =
      version === EAGER ? assignEagerly(members, jobs) : this.#assignor.assign(members, jobs, clock.monotonicMs())
    this.hasRevoked = plan.shares.some(({ revoked }) => revoked.length > 0)
    this.owners.clear()
    for (const { member, added, revoked } of plan.shares) {
      for (const job of [...member.jobs, ...added]) this.owners.set(job, member.url)
      for (const job of revoked) this.owners.delete(job)
    }
    return plan
  }

  #membersOf({ members }: Round): (Member & { readonly configOffset: number })[] {
    return members.flatMap(({ memberId, metadata }) => {
      try {
        const { url, configOffset, allocation } = decodeMetadata(metadata)
        return [{ memberId, url, configOffset, jobs: [...new Set(allocation?.jobs)] }]
      } catch (error) {
        this.#options.logger.warn({ memberId, error }, 'a member joined with invalid metadata, and gets no work')
        return []
      }
    })
  }
}

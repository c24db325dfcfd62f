import { noteSituation } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import { addRaftVoterApi, removeRaftVoterApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import type { QuorumTrouble } from './quorum-plan.ts'
import type { QuorumReplica } from './quorum-replica.ts'
import type { QuorumStage } from './quorum-stage.ts'

/** The time limit for progress after the faults end, while the run waits for all nodes to have the same records. */
const PEACE_MS = 20_000

/** Injects the planned faults and then waits for the quorum to converge. */
export class QuorumStory {
  readonly #stage: QuorumStage
  readonly #random: SeededRandom
  #changeCount = 0
  /** The nodes whose removal the operator has requested at some time. */
  readonly #removedIds = new Set<number>()

  constructor(stage: QuorumStage) {
    this.#stage = stage
    this.#random = stage.random.fork('story')
  }

  get counts(): Record<string, number> {
    const { history, replicas } = this.#stage
    const appended = replicas.reduce((sum, { appendedCount }) => sum + appendedCount, 0)
    const snapshots = replicas.reduce((sum, { loadedCount }) => sum + loadedCount, 0)
    return {
      acknowledged: history.committedOffset,
      appended,
      snapshots,
      elections: history.electionCount,
      changes: this.#changeCount,
    }
  }

  async play(): Promise<void> {
    const { world, plan, replicas } = this.#stage
    for (const replica of replicas) world.after(this.#random.between([0, 500]), 'start', () => replica.start())
    this.#trouble()
    this.#operate()
    await world.sleep(plan.restlessMs)
    this.#stage.isQuiet = true
    await this.#makePeace()
  }

  #trouble(): void {
    const { world, plan } = this.#stage
    if (plan.troubles.length === 0) return
    world.after(this.#random.between(plan.troubleEveryMs), 'trouble', () => {
      if (this.#stage.isQuiet) return
      this.#cause(this.#random.pick(plan.troubles))
      this.#trouble()
    })
  }

  #cause(trouble: QuorumTrouble): void {
    const { network, replicas, leader } = this.#stage
    const durationMs = this.#random.between([10, this.#random.pick([500, 3000, 10_000])])
    const victim = leader !== undefined && this.#random.chance(0.4) ? leader : this.#random.pick(replicas)
    switch (trouble) {
      case 'kill':
        this.#end(victim, durationMs, () => victim.kill())
        return
      case 'power':
        this.#end(victim, durationMs, () => victim.crash())
        return
      case 'all-power':
        for (const replica of replicas) this.#end(replica, durationMs * this.#random.float(), () => replica.crash())
        return
      case 'freeze':
        victim.freeze(durationMs)
        return
      case 'leap':
        victim.leap(durationMs)
        return
      case 'cut':
        this.#split([victim], durationMs)
        return
      case 'one-way':
        network.cut(victim.id, this.#random.pick(replicas).id, durationMs)
        return
      case 'split':
        this.#split(this.#random.shuffled(replicas).slice(0, 1 + this.#random.integer(replicas.length)), durationMs)
        return
      case 'loss':
        network.lossProbability = this.#random.pick([0, 0.01, 0.1, 0.5])
        return
      case 'resign':
        victim.resign()
        return
      case 'new-disk': {
        // Replace only the disks of observers: a quorum cannot survive a majority of its voters losing their data, even
        // one at a time.
        const isVoter = replicas.some((replica) => replica.votersOnDisk().some(({ id }) => id === victim.id))
        if (isVoter || !this.#stage.plan.isDynamic) return
        if (this.#mayBecomeSecondVoter(victim)) {
          noteSituation('second-voter-keeps-its-disk')
          return
        }
        victim.replaceDisk()
        victim.start()
        return
      }
      case 'full-disk':
        victim.disk.failureProbability = this.#random.pick([0, 0.1, 1])
        return
    }
  }

  /**
   * Whether a sole voter is adding this node. Two voters tolerate no loss, and the leader cannot know whether the disk
   * has outlived its last response, so no protocol survives a new disk now. An operator recovers from it.
   */
  #mayBecomeSecondVoter({ id, asVoter }: QuorumReplica): boolean {
    const { leader } = this.#stage
    if (leader === undefined) return false
    const { voters } = leader
    if (voters.length === 2) return voters.some(({ directoryId }) => directoryId === asVoter.directoryId)
    return voters.length === 1 && leader.isAdding(id)
  }

  /** Simulates an operator who adds and removes voters through the apparent leader. */
  #operate(): void {
    const { world, plan, leader, replicas } = this.#stage
    if (this.#stage.isQuiet || !plan.isDynamic) return
    world.after(this.#random.between(plan.changeEveryMs), 'operate', () => this.#operate())
    if (leader === undefined) return
    const { id: voterId, directoryId: voterDirectoryId, endpoints } = this.#random.pick(replicas).asVoter
    const voter = { clusterId: null, voterId, voterDirectoryId }
    const isVoter = leader.voters.some(({ id }) => id === voterId)
    if (isVoter) this.#removedIds.add(voterId)
    const answering = isVoter
      ? leader.answer(removeRaftVoterApi, voter)
      : leader.answer(addRaftVoterApi, {
          ...voter,
          timeoutMs: 2000,
          listeners: [...endpoints],
          ackWhenCommitted: this.#random.chance(0.5),
        })
    void answering.then(({ errorCode }) => {
      if (errorCode === 0) this.#changeCount += 1
    })
  }

  #end(replica: QuorumReplica, durationMs: number, end: () => void): void {
    if (!replica.isRunning) return
    end()
    this.#stage.world.after(durationMs, `start ${replica.id}`, () => {
      if (!replica.isRunning) replica.start()
    })
  }

  #split(group: readonly QuorumReplica[], durationMs: number): void {
    const { network, replicas } = this.#stage
    for (const inside of group) {
      for (const outside of replicas) {
        if (group.includes(outside)) continue
        network.cut(inside.id, outside.id, durationMs)
        network.cut(outside.id, inside.id, durationMs)
      }
    }
  }

  async #makePeace(): Promise<void> {
    const { world, network, replicas, history } = this.#stage
    network.heal()
    for (const replica of replicas) {
      replica.disk.failureProbability = 0
      if (!replica.isRunning) replica.start()
    }
    // Require a new record to be committed and to reach every node.
    const targetOffset = history.committedOffset + 1
    // A leader has no high watermark until a majority has caught up with it, so copying the backlog is progress too. Later
    // records do not count, or a leader that appends and never commits would pass.
    const backlogEnd = Math.max(...replicas.map(({ logEndOffset }) => logEndOffset))
    let endMs = world.nowMs + PEACE_MS
    let progress = { reached: 0, copied: 0 }
    for (;;) {
      await world.sleep(500)
      const reached = replicas.reduce((sum, { heardOffset }) => sum + Math.min(heardOffset, targetOffset), 0)
      if (reached === replicas.length * targetOffset) return
      const copied = replicas.reduce((sum, { logEndOffset }) => sum + Math.min(logEndOffset, backlogEnd), 0)
      noteSituation('only-logs-advance', reached === progress.reached && copied > progress.copied)
      if (reached > progress.reached || copied > progress.copied) endMs = world.nowMs + PEACE_MS
      progress = { reached, copied: Math.max(copied, progress.copied) }
      const lagging = replicas.filter(({ heardOffset }) => heardOffset < targetOffset)
      if (world.nowMs >= endMs && lagging.every((replica) => this.#isStranded(replica))) {
        noteSituation('removed-voter-is-in-a-later-epoch')
        return
      }
      demand(world.nowMs < endMs, () => {
        const states = replicas.map((replica) => replica.describe())
        return `${PEACE_MS} ms without faults and without progress up to ${targetOffset}:\n${states.join('\n')}`
      })
    }
  }

  /**
   * Without pre-vote, a voter that has missed its removal raises the epochs of other removed voters. The leader ignores
   * the epoch in a fetch, so these nodes cannot follow it again.
   */
  #isStranded({ id, epoch }: QuorumReplica): boolean {
    const { plan, leader } = this.#stage
    if (plan.oldNodeIds.length === 0 || leader === undefined || !this.#removedIds.has(id)) return false
    return epoch > leader.epoch && !leader.voters.some((voter) => voter.id === id)
  }
}

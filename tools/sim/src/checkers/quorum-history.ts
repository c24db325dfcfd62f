import type { BatchMark } from '@ottla/raft/testing'
import { FIRST_STATE, type ProgramState } from '../workload/quorum/program-state.ts'
import { demand } from './violation.ts'

/** Records the votes, elections and commits of a Raft quorum, and checks that no crash undoes any of them. */
export class QuorumHistory {
  /** Committed batches by base offset. */
  readonly #committed = new Map<number, BatchMark>()
  readonly #refused = new Set<string>()
  readonly #leaders = new Map<number, number>()
  readonly #votes = new Map<string, number>()
  /** The state machine's checksum at each offset. */
  readonly #states = new Map<number, number>([[FIRST_STATE.offset, FIRST_STATE.checksum]])
  #committedOffset = 0

  /** The highest commit offset that any node has reported. */
  get committedOffset(): number {
    return this.#committedOffset
  }

  get electionCount(): number {
    return this.#leaders.size
  }

  /** Checks that each epoch has at most one leader. */
  leads(nodeId: number, epoch: number): void {
    const leaderId = this.#leaders.get(epoch) ?? nodeId
    demand(leaderId === nodeId, () => `node ${nodeId} leads epoch ${epoch}, and so did node ${leaderId}`)
    this.#leaders.set(epoch, nodeId)
  }

  /**
   * Checks that a leader has received all commits up to its own epoch before it may append. A leader that was frozen or
   * cut off cannot know that a successor has committed more.
   */
  mayAppend(nodeId: number, epoch: number, heardOffset: number): void {
    const missed = this.#committed.get(heardOffset)
    demand(
      missed === undefined ? heardOffset === this.#committedOffset : missed.epoch > epoch,
      () =>
        `node ${nodeId} may append in epoch ${epoch}, but has received commits only up to ${heardOffset} of ${this.#committedOffset}`,
    )
  }

  /** Checks that a node votes for only one candidate per epoch, even across crashes. */
  votes(nodeId: number, epoch: number, candidateId: number): void {
    const key = `${nodeId} ${epoch}`
    const votedId = this.#votes.get(key) ?? candidateId
    demand(votedId === candidateId, () => `node ${nodeId} voted for ${votedId} and ${candidateId} in epoch ${epoch}`)
    this.#votes.set(key, candidateId)
  }

  /** Checks that all nodes agree on the committed batch at an offset. */
  commits(nodeId: number, mark: BatchMark): void {
    demand(
      !this.#refused.has(textOf(mark)),
      () => `${textOf(mark)} is committed, but was reported to its writer as lost`,
    )
    const known = this.#committed.get(mark.baseOffset)
    if (known === undefined) {
      const { committedOffset } = this
      demand(
        mark.baseOffset === committedOffset,
        () => `node ${nodeId} commits ${textOf(mark)} after ${committedOffset}`,
      )
      this.#committed.set(mark.baseOffset, mark)
      this.#committedOffset = mark.endOffset
      return
    }
    demand(textOf(known) === textOf(mark), () => `node ${nodeId} commits ${textOf(mark)}, where ${textOf(known)} was`)
  }

  /** Checks that nodes reach the same state at an offset, whether they replayed the log or loaded a snapshot. */
  reaches(nodeId: number, { offset, checksum }: ProgramState): void {
    const known = this.#states.get(offset) ?? checksum
    demand(
      known === checksum,
      () => `node ${nodeId} has checksum ${checksum} at offset ${offset}, but other nodes have ${known}`,
    )
    this.#states.set(offset, checksum)
  }

  /** Records that the writer was told that the batch is committed. */
  acknowledged(mark: BatchMark): void {
    const known = this.#committed.get(mark.baseOffset)
    demand(
      known !== undefined && textOf(known) === textOf(mark),
      () => `${textOf(mark)} was acknowledged but is not committed`,
    )
  }

  /** Records that the writer was told that the batch will never be committed. */
  refused(mark: BatchMark): void {
    const known = this.#committed.get(mark.baseOffset)
    const isThere = known !== undefined && textOf(known) === textOf(mark)
    demand(!isThere, () => `${textOf(mark)} was rejected but is committed`)
    this.#refused.add(textOf(mark))
  }
}

export function textOf({ baseOffset, endOffset, epoch, crc }: BatchMark): string {
  return `the batch from ${baseOffset} to ${endOffset} of epoch ${epoch} with checksum ${crc}`
}

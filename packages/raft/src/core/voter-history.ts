import type { QuorumChange } from './records.ts'
import type { Voter } from './voters.ts'

/** The offset assigned to the initial voters from formatting, which are not in the log yet. */
export const BEFORE_LOG = -1

/**
 * The voter sets and `kraft.version` levels in the log (KIP-853). A record takes effect when it is appended, even
 * before it is committed, and truncation reverts it. The static voters apply until the log has a voter set.
 */
export class VoterHistory {
  readonly #staticVoters: readonly Voter[]
  /** The quorum changes in offset order. */
  #changes: readonly QuorumChange[]

  constructor(staticVoters: readonly Voter[], changes: readonly QuorumChange[]) {
    this.#staticVoters = staticVoters
    this.#changes = changes
  }

  get voters(): readonly Voter[] {
    return this.#lastVoters?.voters ?? this.#staticVoters
  }

  /** The offset of the latest voters record, or undefined with static voters. */
  get votersOffset(): number | undefined {
    return this.#lastVoters?.offset
  }

  /** The current `kraft.version`. Level 1 and above allow the voter set to change at runtime. */
  get kraftVersion(): number {
    return this.#changes.findLast(({ kraftVersion }) => kraftVersion !== undefined)?.kraftVersion ?? 0
  }

  /** Returns the last voter set committed below `committedOffset` and all later voter sets. */
  votersSince(committedOffset: number): readonly (readonly Voter[])[] {
    const sets = this.#changes.filter((change) => change.voters !== undefined)
    const first = sets.findLastIndex(({ offset }) => offset < committedOffset)
    const later = sets.slice(Math.max(0, first)).map(({ voters }) => voters!)
    return first === -1 ? [this.#staticVoters, ...later] : later
  }

  add(changes: readonly QuorumChange[]): void {
    if (changes.length > 0) this.#changes = [...this.#changes, ...changes]
  }

  cut(offset: number): void {
    this.#changes = this.#changes.filter((change) => change.offset < offset)
  }

  /** Resets the history after a snapshot has replaced the log. */
  restart(changes: readonly QuorumChange[]): void {
    this.#changes = changes
  }

  /** Replaces the history below `endOffset` with the changes from a snapshot, and keeps the later changes. */
  precede(changes: readonly QuorumChange[], endOffset: number): void {
    this.#changes = [...changes, ...this.#changes.filter(({ offset }) => offset >= endOffset)]
  }

  get #lastVoters() {
    return this.#changes.findLast((change) => change.voters !== undefined)
  }
}

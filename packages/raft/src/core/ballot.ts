import { majorityOf, type Voter } from './voters.ts'

/** Counts the votes of one election or pre-vote. A voter always votes for itself. */
export class Ballot {
  readonly #voterIds: readonly number[]
  readonly #granted = new Set<number>()
  readonly #rejected = new Set<number>()

  constructor(voters: readonly Voter[], selfId: number) {
    this.#voterIds = voters.map(({ id }) => id)
    if (this.#voterIds.includes(selfId)) this.#granted.add(selfId)
  }

  get grantingVoterIds(): readonly number[] {
    return [...this.#granted]
  }

  get isWon(): boolean {
    return this.#granted.size >= majorityOf(this.#voterIds.length)
  }

  /** Whether a majority is impossible even if all remaining voters grant their votes. */
  get isLost(): boolean {
    return this.#voterIds.length - this.#rejected.size < majorityOf(this.#voterIds.length)
  }

  isOpen(voterId: number): boolean {
    return !this.#granted.has(voterId) && !this.#rejected.has(voterId)
  }

  /** Records a vote. Only the first response from each voter counts. */
  count(voterId: number, isGranted: boolean): void {
    if (!this.#voterIds.includes(voterId) || !this.isOpen(voterId)) return
    ;(isGranted ? this.#granted : this.#rejected).add(voterId)
  }
}

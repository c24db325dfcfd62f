import type { CoordinatorRecord, Outcome } from '../shard.ts'

/** Collects the records and the post-commit actions of one group operation. */
export class Decision {
  readonly records: CoordinatorRecord[] = []
  readonly #afterCommit: (() => void)[] = []
  /** The operation to run instead of this one if this one's records are too large for one record batch. */
  #instead: (() => Decision) | undefined

  /** Runs `action` once the records are committed. Used to respond to other members' pending requests. */
  afterCommit(action: () => void): void {
    this.#afterCommit.push(action)
  }

  insteadIfTooLarge(decide: () => Decision): void {
    this.#instead = decide
  }

  outcome<Response>(response: Response | Promise<Response>): Outcome<Response> {
    const actions = this.#afterCommit
    const instead = this.#instead
    return {
      records: this.records,
      response,
      ...(actions.length === 0
        ? {}
        : {
            committed: () => {
              for (const action of actions) action()
            },
          }),
      ...(instead === undefined ? {} : { insteadIfTooLarge: () => instead().outcome(response) }),
    }
  }
}

/** A pending request whose response depends on other members, such as a JoinGroup. */
export interface Waiter<Response> {
  readonly response: Promise<Response>
  /** Sends the response. Only the first call has an effect. */
  settle(response: Response): void
}

/** The pending requests of a loaded shard. All must get a response when the shard is unloaded. */
export class Waiters {
  readonly #abandon = new Set<() => void>()

  get count(): number {
    return this.#abandon.size
  }

  /** Adds a pending request. `whenAbandoned` is its response if the shard is unloaded first. */
  add<Response>(whenAbandoned: Response): Waiter<Response> {
    let resolve!: (response: Response) => void
    const response = new Promise<Response>((settled) => {
      resolve = settled
    })
    const settle = (answer: Response) => {
      this.#abandon.delete(abandon)
      resolve(answer)
    }
    const abandon = () => settle(whenAbandoned)
    this.#abandon.add(abandon)
    return { response, settle }
  }

  abandonAll(): void {
    for (const abandon of [...this.#abandon]) abandon()
  }
}

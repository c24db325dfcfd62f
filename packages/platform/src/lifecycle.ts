/** A component that is started once and stopped once. */
export interface Part {
  readonly name: string
  start(): Promise<void>
  stop(): Promise<void>
}

/**
 * Starts components in order and stops them in reverse order. If one fails to start, the started ones are stopped and
 * the error is thrown. If some fail to stop, the others are still stopped and the first error is thrown.
 */
export class Lifecycle {
  readonly #started: Part[] = []

  async start(parts: readonly Part[]): Promise<void> {
    for (const part of parts) {
      try {
        await part.start()
      } catch (error) {
        await this.stop().catch((stopError: unknown) => {
          throw new AggregateError([error, stopError], `${part.name} did not start, and stopping the rest failed too`)
        })
        throw error
      }
      this.#started.push(part)
    }
  }

  async stop(): Promise<void> {
    let first: { error: unknown } | undefined
    for (let part = this.#started.pop(); part !== undefined; part = this.#started.pop()) {
      try {
        await part.stop()
      } catch (error) {
        first ??= { error }
      }
    }
    if (first !== undefined) throw first.error
  }
}

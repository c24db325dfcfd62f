import { TableBlockedError } from '@ottla/connect/internal/changes'
import { type Clock, endsWithin } from '@ottla/platform'
import type { JdbcDatabase } from '../jdbc-database.ts'

/** A change that takes longer lets the other tables go on. */
const PATIENCE_MS = 1000

interface Running {
  readonly database: JdbcDatabase
  /** It never rejects. */
  readonly outcome: Promise<{ readonly error: unknown } | undefined>
}

/** Runs the statements that pass over a whole table on a connection of their own, while that table's topic waits. */
export class SlowChanges {
  readonly #connect: () => JdbcDatabase
  readonly #clock: Clock
  readonly #running = new Map<string, Running>()

  constructor(connect: () => JdbcDatabase, clock: Clock) {
    this.#connect = connect
    this.#clock = clock
  }

  /** Throws a TableBlockedError if the change goes on. The caller then gets its outcome from `finish`. */
  async start(topic: string, change: (database: JdbcDatabase) => Promise<void>): Promise<void> {
    const database = this.#connect()
    await database.connection()
    let isOver = false
    const outcome = change(database)
      .then(
        () => undefined,
        (error: unknown) => ({ error }),
      )
      .finally(() => {
        isOver = true
        return database.disconnect()
      })
    this.#running.set(topic, { database, outcome })
    await endsWithin(this.#clock, PATIENCE_MS, outcome)
    if (!isOver) throw new TableBlockedError('its old rows are being removed', { isBrief: true, isOver: () => isOver })
    await this.finish(topic)
  }

  async finish(topic: string): Promise<void> {
    const failure = await this.#running.get(topic)?.outcome
    this.#running.delete(topic)
    if (failure !== undefined) throw failure.error
  }

  /** Ends the connections, which rolls their changes back. The next owner of a topic repeats them. */
  async cancel(topics: Iterable<string> = this.#running.keys()): Promise<void> {
    for (const topic of topics) {
      const running = this.#running.get(topic)
      this.#running.delete(topic)
      await running?.database.disconnect()
      await running?.outcome
    }
  }
}

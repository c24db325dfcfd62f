import { HttpError } from '@ottla/http-server'
import type { Clock, Logger } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'

export interface AuditEntry {
  readonly atMs: number
  readonly user: string | undefined
  readonly address: string
  readonly action: string
  /** The request's input as JSON, without passwords or record contents. */
  readonly details: string
  /** `done`, or the reason for the failure. */
  readonly outcome: string
}

type Who = Pick<AuditEntry, 'user' | 'address' | 'action'>

const KEPT_MAX = 500
const TEXT_MAX = 4_000

/** Logs each change, sign-in and export, and keeps the most recent entries for the audit page. */
export class Audit {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #cluster: string | undefined
  readonly #entries: AuditEntry[] = []

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }, cluster?: string) {
    this.#cluster = cluster
    this.#clock = clock
    // Audit lines are written regardless of the configured log level.
    this.#logger = logger.withLevel?.('info') ?? logger
  }

  /** Runs a change. If its input is not recorded whole, its error is not either, because that may quote the input. */
  recordCall<Input, T>(who: Who, hide: ((input: Input) => unknown) | undefined, input: Input, work: () => Promise<T>) {
    return this.record(who, hide === undefined ? input : hide(input), work, hide && describeWithoutInput)
  }

  /** Runs `work` and records its outcome. */
  async record<T>(
    { user, address, action }: Who,
    asked: unknown,
    work: () => Promise<T>,
    describe = (error: Error) => error.message,
  ): Promise<T> {
    let outcome = 'done'
    try {
      return await work()
    } catch (error) {
      outcome = `failed: ${describe(error as Error)}`.slice(0, TEXT_MAX)
      throw error
    } finally {
      // A dual-stack listener reports IPv4 callers as mapped IPv6 addresses.
      const entry = {
        user,
        address: address.replace(/^::ffff:(?=\d+\.)/i, ''),
        action,
        details: JSON.stringify(asked).slice(0, TEXT_MAX),
        outcome,
      }
      this.#logger.info({ ...entry, ...(this.#cluster && { cluster: this.#cluster }) }, 'console audit')
      this.#entries.unshift({ ...entry, atMs: this.#clock.now() })
      this.#entries.splice(KEPT_MAX)
    }
  }

  /** Returns one user's entries, newest first. Other users' entries are visible only in the log. */
  entriesOf(user: string | undefined): AuditEntry[] {
    return this.#entries.filter((entry) => entry.user === user)
  }
}

/** A denial names only resources. */
function describeWithoutInput(error: Error): string {
  if (error instanceof KafkaError) return error.errorName
  if (!(error instanceof HttpError)) return error.name
  return error.statusCode === 403 ? error.message : `status ${error.statusCode}`
}

/** Shows in a task's status why its Kafka clients cannot work: no connection, a rejected login, or a missing ACL. */
import { type Client, explainDenial, isRetriableError } from '@ottla/client'
import { ConnectError } from '@ottla/connect-data'
import { type Clock, messageOf } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { ClientRole, Clients } from './clients.ts'
import { delayAfter, diagnose } from './outage-policy.ts'
import { probeBrokers } from './probe-brokers.ts'
import type { TaskSpec } from './task.ts'
import type { TaskWaits } from './task-waits.ts'
import { pause } from './waiting.ts'

const CHECK_EVERY_MS = 1_000
const PROBE_EVERY_MS = 3_000

/** A client retries connections silently, so that its task looks idle. A watch asks the brokers for the cause. */
export interface Watch {
  /** The start of the status, such as `the sink cannot read its topics`. */
  readonly effect: string
  /** Whether the client may be stuck. It must be cheap. The brokers are asked only after two such results in a row. */
  isInDoubt(): boolean
  /** Called if a broker responds. Returns or throws another reason for a wait, if there is one. */
  inspect?(client: Client): string | undefined | Promise<string | undefined>
}

/** The parts of a task's scope that are needed here. */
interface AccessScope {
  readonly spec: TaskSpec
  readonly clients: Clients
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly waits: TaskWaits
  fail(error: unknown): void
}

export class BrokerAccess {
  readonly #scope: AccessScope
  readonly #clients = new Map<ClientRole, Client>()

  constructor(scope: AccessScope) {
    this.#scope = scope
  }

  add(role: ClientRole, client: Client): void {
    this.#clients.set(role, client)
  }

  /** Adds the user and the permission to a denial, and the user to a rejected login. Returns any other error unchanged. */
  explain(role: ClientRole, error: unknown): unknown {
    const cause = error instanceof ConnectError ? error.cause : error
    if (!(cause instanceof KafkaError && /AUTH\w+_FAILED$/.test(cause.errorName))) return error
    const { clients, spec } = this.#scope
    const login = `The task's ${role === 'admin' ? 'admin client' : role} uses ${clients.describeLogin(role, spec.connector)}`
    const message = `${messageOf(error).replace(/\.$/, '')}. ${[login, explainDenial(cause) ?? []].flat().join('; ')}`
    return new ConnectError(message, { cause })
  }

  /** Reports the waits of the task's consumer or producer, until the task stops. */
  watch(role: 'consumer' | 'producer', watch: Watch): void {
    this.#watch(role, watch).catch((error: unknown) => this.#scope.fail(error))
  }

  async #watch(role: 'consumer' | 'producer', watch: Watch): Promise<void> {
    const { clock, signal, waits } = this.#scope
    let doubt: { probeAtMs: number; failureCount: number } | undefined
    for (await pause(clock, CHECK_EVERY_MS, signal); !signal.aborted; await pause(clock, CHECK_EVERY_MS, signal)) {
      if (!watch.isInDoubt()) {
        doubt = undefined
        waits.set(role, null)
      } else if (doubt === undefined) doubt = { probeAtMs: 0, failureCount: 0 }
      else if (clock.monotonicMs() >= doubt.probeAtMs) {
        let delayMs = PROBE_EVERY_MS
        let problem: string | undefined
        try {
          const client = this.#clients.get(role)!
          await probeBrokers(client, clock)
          problem = await watch.inspect?.(client)
        } catch (error) {
          problem = this.#describe(role, error)
          // Frequent logins with a wrong password could lock the account.
          if (error instanceof KafkaError && error.errorName === 'SASL_AUTHENTICATION_FAILED')
            delayMs = delayAfter(diagnose(error), ++doubt.failureCount)
        }
        doubt.probeAtMs = clock.monotonicMs() + delayMs
        if (!signal.aborted) waits.set(role, problem && `${watch.effect}: ${problem}`)
      }
    }
  }

  #describe(role: ClientRole, error: unknown): string {
    const { clients, spec } = this.#scope
    if (!isRetriableError(error) || !clients.lacksWorkersLogin(role, spec.connector))
      return messageOf(this.explain(role, error))
    return `${messageOf(error)}. The task's ${role} does not inherit the worker's security.protocol and login. Set them with the prefix ${role}. on the worker, or ${role}.override. on the connector`
  }
}

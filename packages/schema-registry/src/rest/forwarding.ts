import type { FastifyRequest } from '@ottla/http-server'
import { HttpResponse } from '@ottla/http-server/api'
import type { Clock } from '@ottla/platform'
import { ForwardingError, HttpForwarder } from '@ottla/platform/node'
import type { Leader } from '../nodes/leadership.ts'
import { RegistryError } from '../registry/registry-error.ts'
import type { SchemaRegistry } from '../schema-registry.ts'
import { NotLeaderError } from '../topic-store.ts'

/** Confluent's name; a node does not pass on what has it. */
const FORWARDED = 'x-forward'
/** Long enough for the others to notice that a leader was killed, and to choose another one. */
const FORWARD_WITHIN_MS = 30_000
const RETRY_AFTER_MS = 100
/** Headers of this hop. That includes the origin: this node has checked it against the host name that the browser used. */
const ownHeaders = new Set([
  'connection',
  'keep-alive',
  'transfer-encoding',
  'content-length',
  'host',
  'expect',
  'origin',
])

export interface ForwardingOptions {
  readonly registry: SchemaRegistry
  readonly clock: Clock
  /** Certificates of the authorities that vouch for the other registries. */
  readonly authorities: string | undefined
}

/** Has changes made by the registry that leads, so that clients may ask any. */
export class Forwarding {
  readonly #registry: SchemaRegistry
  readonly #clock: Clock
  readonly #forwarder: HttpForwarder

  constructor({ registry, clock, authorities }: ForwardingOptions) {
    this.#registry = registry
    this.#clock = clock
    this.#forwarder = new HttpForwarder({
      timeoutMs: FORWARD_WITHIN_MS,
      ...(authorities !== undefined && { authorities }),
    })
  }

  /** Runs a route here, or where the leader is, and goes on to the next leader while the registries choose one. */
  async answer(run: () => unknown, request: FastifyRequest): Promise<unknown> {
    const deadline = this.#clock.monotonicMs() + FORWARD_WITHIN_MS
    for (;;) {
      try {
        return await run()
      } catch (error) {
        if (!(error instanceof NotLeaderError)) throw error
      }
      if (request.headers[FORWARDED] !== undefined) {
        throw new RegistryError('noLeader', 'This registry is not the leader that another one takes it for')
      }
      const leftMs = deadline - this.#clock.monotonicMs()
      const leader = await this.#registry.leader(leftMs)
      if (leader.isSelf) continue
      const response = await this.#ask(leader, request, leftMs)
      if (response !== undefined)
        return new HttpResponse(response.status, response.body, response.headers['content-type'] ?? 'application/json')
      await this.#clock.sleep(RETRY_AFTER_MS)
    }
  }

  close(): void {
    this.#forwarder.close()
  }

  /** Nothing where another attempt may do, because the leader is another one by then. */
  async #ask({ url, onReplaced }: Leader, request: FastifyRequest, leftMs: number) {
    const { method, headers, body } = request
    const sent = Object.entries(headers).filter(([name]) => !ownHeaders.has(name))
    // A leader that stands still answers nothing, and nothing ends the connection to it.
    const giveUp = new AbortController()
    const onReplace = () => giveUp.abort()
    onReplaced.add(onReplace)
    try {
      const response = await this.#forwarder.forward(url, {
        signal: giveUp.signal,
        method,
        url: request.url,
        headers: { ...Object.fromEntries(sent), [FORWARDED]: 'true' },
        ...(body !== undefined && { body: JSON.stringify(body) }),
      })
      const isRefused = response.status === 500 && response.body.includes('"error_code":50004')
      return isRefused && leftMs > RETRY_AFTER_MS ? undefined : response
    } catch (cause) {
      if (!(cause instanceof ForwardingError)) throw cause
      // What is deleted twice gives another answer than what is deleted once.
      const isRepeatable = !cause.isUncertain || method !== 'DELETE'
      if (isRepeatable && leftMs > RETRY_AFTER_MS) return undefined
      throw new RegistryError('forwardingFailed', `The registry that leads could not be asked: ${cause.message}`, {
        cause,
      })
    } finally {
      onReplaced.delete(onReplace)
    }
  }
}

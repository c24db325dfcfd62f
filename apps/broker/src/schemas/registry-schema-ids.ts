import type { SchemaIds, SchemaPlace } from '@ottla/broker'
import type { Clock, Logger } from '@ottla/platform'
import { type RegistryClient, RegistryClientError } from '@ottla/serdes'
import { isSchemaType, recordNames } from '@ottla/serdes/schemas'

export interface RegistrySchemaIdsOptions {
  readonly registry: RegistryClient
  readonly clock: Clock
  readonly logger: Logger
}

/** Negative results expire quickly, because the schema may be registered under the subject a moment later. */
const REJECTION_TTL_MS = 1_000
/** Bounds the cache, since producers can send arbitrary ids. */
const ANSWERS_MAX = 10_000
const REQUESTS_MAX = 16
const WARN_EVERY_MS = 60_000

interface Answer {
  readonly belongs: boolean
  readonly untilMs: number
}

/** Checks schema ids against a registry for the broker. Cached results are returned synchronously. */
export class RegistrySchemaIds implements SchemaIds {
  readonly #options: RegistrySchemaIdsOptions
  readonly #answers = new WeakMap<SchemaPlace, Map<number | string, Answer | Promise<boolean>>>()
  /** Lookups that are waiting because `REQUESTS_MAX` requests are in flight. */
  readonly #waiting: (() => void)[] = []
  #requestCount = 0
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(options: RegistrySchemaIdsOptions) {
    this.#options = options
  }

  belongs(id: number | string, place: SchemaPlace): boolean | Promise<boolean> {
    let answers = this.#answers.get(place)
    if (answers === undefined) {
      answers = new Map()
      this.#answers.set(place, answers)
    }
    const known = answers.get(id)
    if (known instanceof Promise) return known
    if (known !== undefined && this.#options.clock.monotonicMs() < known.untilMs) return known.belongs
    const asking = this.#ask(id, place, answers)
    answers.delete(id)
    if (answers.size >= ANSWERS_MAX) answers.delete(answers.keys().next().value!)
    answers.set(id, asking)
    return asking
  }

  async #ask(id: number | string, place: SchemaPlace, answers: Map<number | string, unknown>): Promise<boolean> {
    if (this.#requestCount >= REQUESTS_MAX) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.#requestCount += 1
    try {
      const belongs = await this.#isOf(id, place)
      const untilMs = belongs ? Number.POSITIVE_INFINITY : this.#options.clock.monotonicMs() + REJECTION_TTL_MS
      answers.set(id, { belongs, untilMs })
      return belongs
    } catch (error) {
      answers.delete(id)
      this.#warn(error)
      throw error
    } finally {
      this.#requestCount -= 1
      this.#waiting.shift()?.()
    }
  }

  async #isOf(id: number | string, { topic, part, strategy }: SchemaPlace): Promise<boolean> {
    const { registry } = this.#options
    try {
      const number = typeof id === 'number' ? id : await this.#idOfGuid(id)
      if (number === undefined) return false
      const subjects = await registry.request<string[]>('GET', `/schemas/ids/${number}/subjects`)
      if (strategy === 'topic') return subjects.includes(`${topic}-${part}`)
      const { schema, schemaType = 'AVRO' } = await registry.request<{ schema: string; schemaType?: string }>(
        'GET',
        `/schemas/ids/${number}`,
      )
      const names = isSchemaType(schemaType) ? recordNames(schemaType, schema) : []
      return names.some((name) => subjects.includes(strategy === 'record' ? name : `${topic}-${name}`))
    } catch (error) {
      if (error instanceof RegistryClientError && [404, 40403].includes(error.code!)) return false
      throw error
    }
  }

  async #idOfGuid(guid: string): Promise<number | undefined> {
    const { registry } = this.#options
    const places = await registry.request<{ context: string; id: number }[]>('GET', `/schemas/guids/${guid}/ids`)
    return places.find(({ context }) => context === '.')?.id
  }

  #warn(error: unknown): void {
    const { clock, logger } = this.#options
    if (clock.monotonicMs() < this.#warnedMs + WARN_EVERY_MS) return
    this.#warnedMs = clock.monotonicMs()
    logger.warn({ error }, 'the schema registry is unavailable; records with uncached schemas cannot be validated')
  }
}

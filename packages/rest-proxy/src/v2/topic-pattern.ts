import type { Client } from '@ottla/client'
import {
  compileLinearRegex,
  InvalidRegexError,
  type LinearRegex,
  STEPS_PER_TURN,
} from '@ottla/java-compat/linear-regex'
import { KafkaError } from '@ottla/protocol'

const LOOK_EVERY_MS = 5_000

/**
 * A caller's topic pattern. It is matched in linear time, because JavaScript's backtracking engine could block for
 * hours.
 */
export class TopicPattern {
  readonly #regex: LinearRegex
  #nextLookMs = 0

  constructor(pattern: string) {
    try {
      this.#regex = compileLinearRegex(pattern, 'topic_pattern')
    } catch (cause) {
      if (!(cause instanceof InvalidRegexError)) throw cause
      throw new KafkaError('INVALID_REGULAR_EXPRESSION', cause.message, { cause })
    }
  }

  /** Returns the matching topics, or `undefined` if they were listed recently. */
  async topicsIfDue({ admin, clock }: Client): Promise<string[] | undefined> {
    if (clock.monotonicMs() < this.#nextLookMs) return undefined
    const matching: string[] = []
    let steps = 0
    for (const { name, isInternal } of await admin.topics.list()) {
      if (!isInternal && this.#regex.matches(name)) matching.push(name)
      steps += this.#regex.stepsOf(name)
      if (steps < STEPS_PER_TURN) continue
      steps = 0
      await clock.sleep(0)
    }
    this.#nextLookMs = clock.monotonicMs() + LOOK_EVERY_MS
    return matching
  }
}

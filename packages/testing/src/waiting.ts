import { AssertionError } from 'node:assert'
import { type Duration, millisecondsOf } from './duration.ts'
import { realTime } from './machine/real-time.ts'

/** Options of an expectation that waits. */
export interface WaitOptions {
  /** How long to wait. The default is the `timeout` option that the broker was started with. */
  readonly timeout?: Duration
}

/** The result of checking a condition once. */
export interface Verdict<Value> {
  readonly holds: boolean
  readonly value: Value
  /** Describes what was expected and what was found. `isNot` selects the wording of a negated expectation. */
  explain(isNot: boolean): string
}

/** A condition that an `expect...` method or a matcher waits for. */
export interface Condition<Value> {
  readonly timeout: Duration
  look(): Promise<Verdict<Value>>
}

const POLL_MS = 10
const POLL_MAX_MS = 100

/** Polls a condition until it has the wanted result or times out, and returns the last verdict. */
export async function settle<Value>({ look, timeout }: Condition<Value>, wanted = true): Promise<Verdict<Value>> {
  const deadlineMs = realTime.monotonicMs() + millisecondsOf(timeout)
  for (let pauseMs = POLL_MS; ; pauseMs = Math.min(POLL_MAX_MS, pauseMs * 1.2)) {
    // Check the deadline before the condition, so that the condition is checked once more after the deadline even if
    // the machine has stalled.
    const isLast = realTime.monotonicMs() >= deadlineMs
    const verdict = await look()
    if (verdict.holds === wanted || isLast) return verdict
    await realTime.sleep(pauseMs)
  }
}

export async function expectThat<Value>(condition: Condition<Value>): Promise<Value> {
  const verdict = await settle(condition)
  if (verdict.holds) return verdict.value
  throw new AssertionError({ message: failureText(condition, verdict, false), stackStartFn: expectThat })
}

export function failureText<Value>({ timeout }: Condition<Value>, verdict: Verdict<Value>, isNot: boolean): string {
  return `${verdict.explain(isNot)}\n(waited ${millisecondsOf(timeout)} ms)`
}

/** Waits for an internal step of the test cluster, which times out only if the setup is broken. */
export function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const look = async () => ({ holds: await holds(), value: undefined, explain: () => `expected ${what}` })
  return expectThat({ timeout: '60s', look })
}

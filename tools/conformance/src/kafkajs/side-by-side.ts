import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { expect } from 'vitest'

export type Library = typeof ours

/** An untyped value, because calls with invalid arguments do not compile against the real types. */
// biome-ignore lint/suspicious/noExplicitAny: see above
export type Untyped = any

/** Runs a scenario with KafkaJS and with @ottla/kafkajs, and expects the same result or error. Returns the outcome. */
export async function sideBySide(scenario: (library: Library, side: string) => unknown): Promise<unknown> {
  const run = async (library: Library, side: string) => {
    const outcome = await outcomeOf(() => scenario(library, side))
    return comparable(outcome, side)
  }
  const [actual, expected] = await Promise.all([run(ours, 'side-a'), run(kafkajs as unknown as Library, 'side-b')])
  expect(actual).toEqual(expected)
  return actual
}

/** Captures a call's outcome: its result, a synchronous exception or a rejection. */
export async function outcomeOf(call: () => unknown): Promise<unknown> {
  let pending: unknown
  try {
    pending = call()
  } catch (thrown) {
    return { thrown }
  }
  try {
    return { result: await pending }
  } catch (rejected) {
    return { rejected }
  }
}

/** Converts errors to plain objects, and removes the per-library part from topic and group names. */
function comparable(value: unknown, side: string): unknown {
  if (typeof value === 'string') return value.replaceAll(side, 'side')
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value
  if (Array.isArray(value)) return value.map((item) => comparable(item, side))
  if (value instanceof Error) {
    // Ignore `detail`, which only Ottla has, `helpUrl`, which points to the KafkaJS site, and `retryTime`, which is
    // random.
    const { detail: _, helpUrl: _url, retryTime: _time, stack: _stack, cause: _cause, ...fields } = value as Untyped
    return comparable({ ...fields, class: value.constructor.name, name: value.name, message: value.message }, side)
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [comparable(name, side), comparable(item, side)]),
  )
}

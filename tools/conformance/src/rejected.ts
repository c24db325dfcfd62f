import assert from 'node:assert/strict'
import { type ErrorName, errorCodes, KafkaError } from '@ottla/protocol'
import { ClientError } from './client-error.ts'

/**
 * Asserts that the request fails with one of the expected Kafka errors. `orTimeout` also accepts a timeout, for clients
 * that retry and never report the code.
 */
export async function assertRejected(
  expected: ErrorName | readonly ErrorName[],
  request: Promise<unknown>,
  options: { orTimeout?: boolean } = {},
): Promise<void> {
  const names = [expected].flat()
  const outcome = await request.then(
    () => undefined,
    (error: unknown) => error,
  )
  assert.ok(outcome !== undefined, `should fail with ${names.join(' or ')} but succeeded`)
  if (!(outcome instanceof ClientError)) throw outcome
  if (options.orTimeout === true && /time[d]? ?out|not present in metadata after/i.test(outcome.message)) return
  const name = outcome.code === null ? 'no code' : (KafkaError.fromCode(outcome.code)?.errorName ?? outcome.code)
  const isExpected = names.some((wanted) => errorCodes[wanted] === outcome.code)
  assert.ok(isExpected, `should fail with ${names.join(' or ')}, not ${name}: ${outcome.message}`)
}

export function throwIfFailed(errorCode: number, what: string): void {
  const error = KafkaError.fromCode(errorCode, what)
  if (error !== undefined) throw error
}

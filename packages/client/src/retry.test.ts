import { KafkaError } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { ConnectionError } from './connection/connection-error.ts'
import { isRetriableError, retryingAtLeader } from './retry.ts'
import type { Router } from './routing.ts'

it("treats lost connections and Kafka's retriable errors as retriable", () => {
  expect(isRetriableError(new ConnectionError('closed', 'the broker restarts'))).toBe(true)
  expect(isRetriableError(new ConnectionError('unreachable', 'it is not back yet'))).toBe(true)
  expect(isRetriableError(new KafkaError('NOT_LEADER_OR_FOLLOWER'))).toBe(true)
  expect(isRetriableError(new ConnectionError('malformed-response', 'not a broker'))).toBe(false)
  expect(isRetriableError(new KafkaError('OFFSET_OUT_OF_RANGE'))).toBe(false)
  expect(isRetriableError(new TypeError('a bug'))).toBe(false)
})

it('looks up the leader again after a retriable error', async () => {
  const forgotten: string[] = []
  const router = {
    metadata: { forget: (topic: string) => forgotten.push(topic) },
    retrying: (attempt: () => Promise<unknown>) => attempt().catch(attempt),
  } as unknown as Router
  const failures = [new ConnectionError('closed', 'gone')]
  const attempt = async () => {
    const failure = failures.shift()
    if (failure !== undefined) throw failure
    return 'done'
  }
  expect(await retryingAtLeader(router, 'orders', attempt)).toBe('done')
  expect(forgotten).toEqual(['orders'])
})

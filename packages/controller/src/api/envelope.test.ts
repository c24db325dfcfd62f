import { expect, it } from 'vitest'
import { forwardedVersion } from './envelope.ts'

it('forwards a request in the nearest version that the controller serves', () => {
  // The first case is AlterPartitionReassignments forwarded to Kafka 3.9. The others are CreateTopics forwarded to
  // Kafka 4.
  expect(forwardedVersion(1, { min: 0, max: 0 })).toBe(0)
  expect(forwardedVersion(0, { min: 2, max: 7 })).toBe(2)
  expect(forwardedVersion(5, { min: 2, max: 7 })).toBe(5)
})

it('keeps the version if the controller does not list the API, so that the controller rejects it', () => {
  expect(forwardedVersion(3, undefined)).toBe(3)
})

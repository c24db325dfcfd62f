// @ts-nocheck
import { expect, it } from 'vitest'
import { listServiceNeeds, listTeamNeeds } from './team-rules.ts'

it.each([
  ['shop', 'does not cover names such as shopping'],
  ['*', 'not a valid prefix'],
  ['_confluent-', 'start with _'],
  ['connect-', 'start with connect-'],
  ['schema-', 'start with schema-registry'],
  ['sync.shop.', 'start with sync.'],
  ['cluster-', 'start with cluster-'],
])('rejects the prefix %s', (prefix, reason) => {
  expect(() => listTeamNeeds(prefix)).toThrow(reason)
  expect(() => listServiceNeeds([prefix])).toThrow(reason)
})

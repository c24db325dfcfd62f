// @ts-nocheck
import { KafkaError } from '@ottla/protocol'
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { Permissions } from './caller.ts'

function setUp(outcome, given = {}) {
  const describe = vi.fn(async () => [outcome])
  const caller = createStubContext(given, { admin: { topics: { describe } } })
  return { caller, describe, permissions: new Permissions(caller.settings, true) }
}

test.each([
  [{ authorizedOperations: ['read'] }, true, true],
  [{ authorizedOperations: ['write'] }, false, false],
  [{}, false, false],
  [{ error: new KafkaError('TOPIC_AUTHORIZATION_FAILED') }, false, false],
  [{ error: new KafkaError('UNKNOWN_TOPIC_OR_PARTITION') }, false, true],
])('decides on reading from the response %j, and caches only a grant', async (outcome, allows, allowsOrIsMissing) => {
  const { caller, describe, permissions } = setUp(outcome)
  expect(await permissions.allows(caller, 'read', 't')).toBe(allows)
  expect(await permissions.allowsOrIsMissing(caller, 'read', 't')).toBe(allowsOrIsMissing)
  expect(await permissions.require(caller, 'read', 't').catch(({ kind }) => kind)).toBe(
    allows ? undefined : 'deniedByKafka',
  )
  expect(describe.mock.calls).toEqual(Array(allows ? 1 : 3).fill([['t'], { includeAuthorizedOperations: true }]))
})

test('a grant is cached for one user and operation until it expires', async () => {
  const { caller, permissions } = setUp(
    { authorizedOperations: ['read'] },
    { 'ksql.authorization.cache.expiry.time.secs': '2' },
  )
  for (const topic of ['t', 'u']) await permissions.allows(caller, 'read', topic)
  caller.clock.advance(1999)
  expect(permissions.isKnownToAllow(caller, 'read', 't')).toBe(true)
  expect(permissions.isKnownToAllow(caller, 'write', 't')).toBe(false)
  expect(permissions.isKnownToAllow({ ...caller }, 'read', 't')).toBe(false)
  caller.clock.advance(1)
  expect(permissions.isKnownToAllow(caller, 'read', 't')).toBe(false)
})

test.each([
  ['read', 'kept', 'allows', false, undefined],
  ['write', 'kept', 'allows', false, 'badStatement'],
  ['delete', 'kept', 'allows', false, 'badStatement'],
  ['write', 'kept2', 'allows', false, undefined],
  ['read', 'connect-configs', 'allows', false, 'badStatement'],
  ['read', 'connect-configs', 'allows', true, undefined],
  ['read', 'connect-configs', 'allowsOrIsMissing', false, undefined],
  ['write', 'connect-configs', 'allows', false, undefined],
  ['delete', 'connect-configs', 'allows', true, 'badStatement'],
  ['read', '_schemas', 'allows', false, undefined],
])('to %s %s (%s, readable secrets: %s) has the error %s', async (operation, topic, check, isReadable, kind) => {
  const caller = createStubContext({
    'ksql.readonly.topics': 'other,kept',
    'ksql.secret.topics.readable': `${isReadable}`,
  })
  const requiring = new Permissions(caller.settings, false).require(caller, operation, topic, check)
  expect(await requiring.catch((error) => error.kind ?? error)).toBe(kind)
})

import { rulesOn } from '@ottla/operations'
import { expect, it } from 'vitest'
import { explainRights } from './explain-rights.ts'

it('shows the exceptions within an address range', () => {
  const resource = { resourceType: 'topic', resourceName: 'orders', patternType: 'literal' } as const
  const principals = ['User:ann']
  const acls = [
    ...rulesOn(resource, ['read'], { principals, permission: 'allow', hosts: ['10.0.0.0/8'] }),
    ...rulesOn(resource, ['read'], {
      principals,
      permission: 'deny',
      hosts: ['10.0.0.0/24', '10.0.1.7', '10.1.0.0/24', '::/0'],
    }),
  ]
  const question = { resource, principal: 'User:ann', hosts: ['10.0.0.0/16'], operations: ['read'] }
  expect(
    explainRights(question, acls, { matchesRanges: true }).map(({ host, decision }) => `${host} ${decision}`),
  ).toEqual(['10.0.0.0/16 allowed', '10.0.0.0/24 denied', '10.0.1.7 denied'])
})

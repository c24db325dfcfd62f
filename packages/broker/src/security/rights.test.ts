import { describe, expect, it } from 'vitest'
import { ScriptedAuthorizer } from '../testing/scripted-authorizer.ts'
import type { AuthorizableRequest } from './authorizer.ts'
import { Rights } from './rights.ts'

const request: AuthorizableRequest = {
  principal: 'User:ann',
  clientHost: '10.0.0.7',
  listenerName: 'PLAINTEXT',
  securityProtocol: 'PLAINTEXT',
  apiKey: 3,
  apiVersion: 12,
  correlationId: 1,
  clientId: null,
}

function rightsWith(allowed: readonly string[]) {
  const authorizer = new ScriptedAuthorizer()
  authorizer.allowed = allowed
  return { rights: new Rights(request, authorizer), asked: authorizer.asked }
}

describe('Rights', () => {
  it('asks the authorizer once per permission, and passes the caller', () => {
    const { rights, asked } = rightsWith(['READ TOPIC orders'])
    for (let time = 0; time < 2; time += 1) {
      expect(rights.may('READ', 'TOPIC', 'orders')).toBe(true)
      expect(rights.may('WRITE', 'TOPIC', 'orders')).toBe(false)
    }
    const resource = { resourceType: 'TOPIC', name: 'orders', patternType: 'LITERAL' }
    const log = { logIfAllowed: true, logIfDenied: true }
    expect(asked).toEqual([
      { request, action: { operation: 'READ', resource, ...log } },
      { request, action: { operation: 'WRITE', resource, ...log } },
    ])
  })

  it('logs no denial for resources that the request does not name', () => {
    const { rights, asked } = rightsWith([])
    expect(rights.sees('DESCRIBE', 'TOPIC', 'orders')).toBe(false)
    expect(rights.operationsOn('TOPIC', 'orders')).toBe(0)
    expect(asked.some(({ action }) => action.logIfDenied)).toBe(false)
  })

  it('checks CLUSTER_ACTION on the cluster for every topic', () => {
    const { rights } = rightsWith(['CLUSTER_ACTION CLUSTER kafka-cluster'])
    expect(rights.may('CLUSTER_ACTION', 'TOPIC', 'orders')).toBe(true)
    const others = rightsWith(['CLUSTER_ACTION TOPIC orders']).rights
    expect(() => others.require('CLUSTER_ACTION', 'TOPIC', 'orders')).toThrow('with the cluster')
  })

  it('lists permissions only for a caller that may describe the resource', () => {
    expect(rightsWith(['READ GROUP g']).rights.operationsOn('GROUP', 'g')).toBe((1 << 3) | (1 << 8))
    expect(rightsWith(['ALTER_CONFIGS GROUP g']).rights.operationsOn('GROUP', 'g')).toBe(0)
  })

  it('allows everything without an authorizer', () => {
    const rights = new Rights(request, undefined)
    expect(rights.may('DELETE', 'TOPIC', 'orders')).toBe(true)
    expect(rights.mayOnAny('WRITE', 'TOPIC')).toBe(true)
    expect(rights.operationsOn('CLUSTER', 'kafka-cluster')).toBe(8096)
  })
})

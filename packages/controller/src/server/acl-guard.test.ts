import { EMPTY_IMAGE, type MetadataImage } from '@ottla/metadata'
import { expect, it } from 'vitest'
import { testConfig } from '../testing/test-state.ts'
import { rejectUnguardedAcls, unguardedListeners } from './acl-guard.ts'

const acl = {
  resourceType: 2,
  resourceName: 'foo',
  patternType: 3,
  principal: 'User:bob',
  host: '*',
  operation: 3,
  permissionType: 3,
}
const guarded: MetadataImage = { ...EMPTY_IMAGE, acls: new Map([['n9bXvMmuSF-71ImHmc-ulw', acl]]) }
const listeningOn = (address: string) =>
  testConfig({ listeners: `PLAINTEXT://${address}:9092,CONTROLLER://127.0.0.1:9093`, 'advertised.listeners': '' })

it.each(['127.0.0.1', '127.1.2.3', 'localhost', '[::1]'])('starts with ACLs and no authorizer on %s', (address) => {
  expect(() => rejectUnguardedAcls(guarded, listeningOn(address))).not.toThrow()
})

it.each(['10.0.0.1', 'kafka.example.org', '127.example.org'])(
  'refuses to start with ACLs and no authorizer on %s, and names the listener',
  (address) => {
    expect(() => rejectUnguardedAcls(guarded, listeningOn(address))).toThrow(
      `1 ACLs that would not be enforced, and other hosts can reach PLAINTEXT://${address}:9092`,
    )
    expect(() => rejectUnguardedAcls(EMPTY_IMAGE, listeningOn(address))).not.toThrow()
  },
)

it('treats a listener on all interfaces as reachable from other machines', () => {
  const config = listeningOn('127.0.0.1')
  const everywhere = { ...config, listeners: [{ ...config.listeners[0]!, host: '' }] }
  expect(() => rejectUnguardedAcls(guarded, everywhere)).toThrow('other hosts can reach PLAINTEXT://:9092')
})

it('checks the controller listener on a controller-only node', () => {
  const config = listeningOn('127.0.0.1')
  const open = { ...config.listeners[1]!, host: '10.0.0.1' }
  const alone = { ...config, listeners: [open], processRoles: ['controller' as const] }
  expect(() => rejectUnguardedAcls(guarded, alone)).toThrow('CONTROLLER://10.0.0.1:9093')
  expect(() => rejectUnguardedAcls(guarded, { ...config, listeners: [config.listeners[0]!, open] })).not.toThrow()
  expect([unguardedListeners(guarded, [open]), unguardedListeners(EMPTY_IMAGE, [open])]).toEqual([[open], []])
})

import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { type AclBinding, type AclOperation, aclOperations, bindingOf, describeAcl } from './acl.ts'
import { AclPolicy } from './acl-policy.ts'

/**
 * Parses an ACL such as `allow User:ann read orders`. A resource name that ends with `+` is a prefix, and a host may
 * follow it.
 */
function rule(text: string): AclBinding {
  const [permission = '', principal = '', operation = '', name = '', host = '*'] = text.split(' ')
  const pattern = { patternType: name.endsWith('+') ? 'prefixed' : 'literal', resourceName: name.replace('+', '') }
  return bindingOf({ permission, principal, operation, host, resourceType: 'topic', ...pattern })
}

const ann = { principal: 'User:ann', clientHost: '10.0.0.1' }
const operations = Object.keys(aclOperations) as AclOperation[]

it.each([
  [['allow User:ann read orders'], ['READ', 'DESCRIBE']],
  [['allow User:* write ord+'], ['WRITE', 'DESCRIBE']],
  [['allow User:ann alter-configs *'], ['DESCRIBE_CONFIGS', 'ALTER_CONFIGS']],
  [['allow User:ann create orders'], ['CREATE']],
  [['allow User:ann all orders'], operations],
  [['allow User:ann read orders', 'deny User:ann read o+'], ['DESCRIBE']],
  [['allow User:ann read orders', 'deny User:* describe * 10.0.0.1'], ['READ']],
  [['allow User:ann read *+', 'allow User:a* read orders', 'allow User:ann read orders 10.0.0.0/8'], []],
])('%j allows %j', (rules, allowed) => {
  const policy = new AclPolicy({}, rules.map(rule))
  expect(operations.filter((each) => policy.decide(ann, each, 'TOPIC', 'orders').isAllowed)).toEqual(allowed)
  expect(policy.decide(ann, 'READ', 'GROUP', 'orders').isAllowed).toBe(false)
})

it.each([
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['2001:db8::', '2001:db8:0:0:0:0:0:0'],
  ['fe80::a%eth0', 'fe80:0:0:0:0:0:0:a'],
])('matches a client at %s with the ACLs for %s', (clientHost, host) => {
  const policy = new AclPolicy({}, [rule(`allow User:ann read orders ${host}`)])
  expect(policy.decide({ ...ann, clientHost }, 'READ', 'TOPIC', 'orders').isAllowed).toBe(true)
})

it('names the reason of each decision', () => {
  const acl = rule('deny User:* write orders')
  const policy = new AclPolicy({ superUsers: ['User:root'], allowsIfNoAcl: true }, [acl])
  const root = { ...ann, principal: 'User:root' }
  expect(policy.decide(root, 'WRITE', 'TOPIC', 'orders')).toEqual({ isAllowed: true, reason: 'super-user' })
  expect(policy.decide(ann, 'WRITE', 'TOPIC', 'orders')).toEqual({ isAllowed: false, reason: 'acl', acl })
  expect(policy.decide(ann, 'READ', 'TOPIC', 'orders')).toEqual({ isAllowed: false, reason: 'no-match' })
  expect(policy.decide(ann, 'READ', 'TOPIC', 'other')).toEqual({ isAllowed: true, reason: 'no-acl' })
  expect(describeAcl(acl)).toBe('deny User:* from * WRITE on TOPIC LITERAL orders')
})

it('decides like a scan of all rules while rules are added and removed (CVE-2024-27309)', { tags: 'slow' }, () => {
  const { random } = new World('acls').node('test').platform
  const pick = <Item>(items: readonly Item[]) => items[random.integer(items.length)]!
  const names = ['a', 'b', 'ab', 'aba', 'abb', 'abab', 'ba', 'bab']
  const probes = ['z', ...names, ...names.map((name) => `${name}z`)]
  const patterns = ['*', ...names, ...names.map((name) => `${name}+`)]
  for (const allowsIfNoAcl of [false, true]) {
    const policy = new AclPolicy({ allowsIfNoAcl })
    const acls: AclBinding[] = []
    for (let step = 0; step < 2000; step++) {
      if (acls.length > random.integer(16)) policy.remove(acls.splice(random.integer(acls.length), 1)[0]!)
      else {
        const who = `${pick(['allow', 'allow', 'deny'])} ${pick(['User:ann', 'User:bob', 'User:*'])}`
        acls.push(rule(`${who} write ${pick(patterns)} ${pick(['*', '10.0.0.1', '10.0.0.2'])}`))
        policy.add(acls.at(-1)!)
      }
      const expected = probes.map((name) => scan(acls, name) ?? allowsIfNoAcl)
      expect(probes.map((name) => policy.decide(ann, 'WRITE', 'TOPIC', name).isAllowed)).toEqual(expected)
      expect(policy.decideForAny(ann, 'WRITE', 'TOPIC').isAllowed).toBe(expected.includes(true))
    }
  }
})

function scan(acls: readonly AclBinding[], name: string): boolean | undefined {
  const covering = acls.filter(({ patternType, resourceName }) =>
    patternType === 4 ? name.startsWith(resourceName) : [name, '*'].includes(resourceName),
  )
  if (covering.length === 0) return undefined
  const own = covering.filter(({ principal, host }) => principal !== 'User:bob' && host !== '10.0.0.2')
  return own.length > 0 && own.every(({ permissionType }) => permissionType === 3)
}

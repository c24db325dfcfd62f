import { readFileSync } from 'node:fs'
import { errorNameOf } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { AclPolicy, permissionTypes } from '@ottla/security/acl'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

/** Recorded from Apache Kafka 4.4.0. */
const recorded = readFileSync(new URL('../../testdata/acl-ranges-4.4.0.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

function parseRule(rule: string) {
  const [permission, host] = rule.split(' ') as ['ALLOW' | 'DENY', string]
  const writeOrders = { resourceType: 2, resourceName: 'orders', patternType: 3, operation: 4 }
  return { ...writeOrders, principal: 'User:ann', host, permissionType: permissionTypes[permission] }
}

it.each(recorded.filter((line) => line.case === 'authorizer'))(
  '$rules: $client is $write',
  ({ rules, client, write, writeToAnyTopic }) => {
    const policy = new AclPolicy({ matchesRanges: true }, rules.map(parseRule))
    const caller = { principal: 'User:ann', clientHost: client }
    expect(policy.decide(caller, 'WRITE', 'TOPIC', 'orders').isAllowed).toBe(write === 'ALLOWED')
    expect(policy.decideForAny(caller, 'WRITE', 'TOPIC').isAllowed).toBe(writeToAnyTopic === 'ALLOWED')
  },
)

it('applies a range until its last spelling is removed, and to the ranges within it', () => {
  const acls = ['DENY 10.0.0.0/8', 'DENY 10.1.2.3/08', 'ALLOW 10.7.0.0/16'].map(parseRule)
  const policy = new AclPolicy({ allowsIfNoAcl: true, matchesRanges: true }, acls)
  const decisions = acls.map((acl) => {
    policy.remove(acl)
    return ['10.7.0.1', '10.7.3.0/24', '10.0.0.0/9'].filter(
      (clientHost) => policy.decide({ principal: 'User:ann', clientHost }, 'WRITE', 'TOPIC', 'orders').isAllowed,
    ).length
  })
  expect(decisions).toEqual([0, 2, 3])
})

it('rejects ranges below metadata.version 32, and then accepts the same hosts as Kafka', async () => {
  const served = await ServedBroker.start(
    'ranges',
    {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
    { features: new Map([['metadata.version', 30]]) },
  )
  const createAt = async (maxVersionLevel: number, hosts: string[]) => {
    const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel, upgradeType: 1 }]
    await served.send(messages.updateFeaturesApi, { featureUpdates })
    const creations = hosts.map((host) => ({ ...parseRule('DENY *'), resourcePatternType: 3, host }))
    return (await served.send(messages.createAclsApi, { creations })).results.map(({ errorCode }, index) => [
      hosts[index],
      errorNameOf(errorCode),
    ])
  }
  expect(await createAt(31, ['10.0.0.0/8'])).toEqual([['10.0.0.0/8', 'UNSUPPORTED_VERSION']])
  const cases = recorded.filter((line) => line.case === 'create')
  expect(
    await createAt(
      32,
      cases.map(({ host }) => host),
    ),
  ).toEqual(cases.map(({ host, outcome }) => [host, outcome === 'ok' ? 'NONE' : outcome.split(':')[0]]))
})

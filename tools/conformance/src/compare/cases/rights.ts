import { setTimeout as delay } from 'node:timers/promises'
import { plainSettings } from '@ottla/broker/testing'
import * as messages from '@ottla/protocol/messages'
import { bindingOf } from '@ottla/security/acl'
import { EVERY_RULE } from '../../security/acl-rules.ts'
import { errorCodesIn, WITH_AUTHORIZER } from '../../security/secured-broker.ts'
import type { CompareCase } from '../comparison.ts'
import { batchOf } from '../crafted-batch.ts'
import type { Probe } from '../probe.ts'
import { type GuardedRequest, guardedRequests, type Scene } from './rights-requests.ts'

const operationsByType = {
  topic: ['read', 'write', 'create', 'delete', 'alter', 'describe', 'describe-configs', 'alter-configs'],
  group: ['read', 'delete', 'describe', 'describe-configs', 'alter-configs'],
  cluster: ['create', 'alter', 'describe', 'cluster-action', 'describe-configs', 'alter-configs', 'idempotent-write'],
  'transactional-id': ['write', 'describe'],
  'delegation-token': ['describe'],
  user: ['create-tokens', 'describe-tokens'],
}

type Rule = readonly [permission: 'allow' | 'deny', resourceType: string, operation: string]

const everything = Object.keys(operationsByType).map((type): Rule => ['allow', type, 'all'])

/**
 * The ACLs of each test user. For each permission, one user has only that permission, to show what it allows. Another
 * user has every permission but that one, to show which requests require it.
 */
const rulesByUser = new Map<string, readonly Rule[]>([
  ['none', []],
  ['all', everything],
  ...Object.entries(operationsByType).flatMap(([type, operations]) =>
    operations.flatMap((operation): [string, Rule[]][] => [
      [`only-${type}-${operation}`, [['allow', type, operation]]],
      [`without-${type}-${operation}`, [...everything, ['deny', type, operation]]],
    ]),
  ),
])

const settings = {
  ...WITH_AUTHORIZER,
  // Kafka's broker connects to its own controller without authentication.
  'super.users': 'User:admin;User:ANONYMOUS',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  ...plainSettings('PLAINTEXT', ['admin', ...rulesByUser.keys()]),
  'delegation.token.secret.key': 'compare',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

/** Cases that send every broker API as each user. */
export const rightsCases: readonly CompareCase[] = Object.entries(guardedRequests).map(([subject, requests]) => ({
  name: `rights: ${subject}`,
  settings,
  user: 'admin',
  async run(probe) {
    await grantRights(probe)
    const scene = await prepareScene(probe)
    for (const request of requests) await askAsEachUser(probe, request, scene)
  },
}))

async function askAsEachUser(probe: Probe, guarded: GuardedRequest, scene: Omit<Scene, 'own'>): Promise<void> {
  const { api, variant = '', version = api.latestStable, requestFor } = guarded
  // Skip an API version that this broker does not support. The ApiVersions test cases report that difference.
  if (!probe.side.serves(api.key, version)) return
  for (const user of rulesByUser.keys()) {
    const request = requestFor({ ...scene, own: probe.nameOf(`${api.key}${variant.replaceAll(' ', '-')}-${user}`) })
    await probe.ask(`${`${api.name} ${variant}`.trim()} as ${user}`, api, version, request, { user })
  }
}

async function grantRights({ side }: Probe): Promise<void> {
  const creations = [...rulesByUser].flatMap(([user, rules]) =>
    rules.map(([permission, resourceType, operation]) =>
      bindingOf({
        resourceType,
        resourceName: resourceType === 'cluster' ? 'kafka-cluster' : '*',
        patternType: 'literal',
        principal: `User:${user}`,
        host: '*',
        operation,
        permission,
      }),
    ),
  )
  await succeeding('create the rules', () => side.demand(messages.createAclsApi, 3, { creations }))
  await succeeding(
    'list the rules',
    () => side.demand(messages.describeAclsApi, 3, EVERY_RULE),
    ({ resources }) => resources.flatMap(({ acls }) => acls).length >= creations.length,
  )
}

/** Creates a topic with records, a group with a committed offset, a transactional ID and a delegation token. */
async function prepareScene(probe: Probe): Promise<Omit<Scene, 'own'>> {
  const { side } = probe
  const topic = await probe.createTopic('topic')
  await probe.fill(topic, batchOf(2))
  const [groupId, transactionalId] = [probe.nameOf('group'), probe.nameOf('transaction')]
  for (const [keyType, key] of [groupId, transactionalId].entries()) {
    await succeeding('find a coordinator', () => side.demand(messages.findCoordinatorApi, 3, { key, keyType }))
  }
  const coordinatorKeys = [`${groupId}:${topic.id}:0`]
  await succeeding('find a share coordinator', () =>
    side.demand(messages.findCoordinatorApi, 6, { keyType: 2, coordinatorKeys }),
  )
  const state = { groupId, topics: [{ topicId: topic.id, partitions: [{ partition: 0 }] }] }
  await succeeding('wait for the share coordinator', () =>
    side.demand(messages.readShareGroupStateSummaryApi, 0, state),
  )
  const topics = [{ name: topic.name, partitions: [{ committedOffset: 1 }] }]
  await succeeding('commit an offset', () => side.demand(messages.offsetCommitApi, 8, { groupId, topics }))
  const { producerId, producerEpoch } = await succeeding('get a producer id', () =>
    side.demand(messages.initProducerIdApi, 4, { transactionalId, transactionTimeoutMs: 600_000 }),
  )
  side.ids.set(producerId, '<producer id>')
  await createToken(probe)
  return { topic, groupId, producer: { transactionalId, producerId, producerEpoch } }
}

/** Creates a single token, because tokens are listed in arbitrary order. */
async function createToken({ side }: Probe): Promise<void> {
  const owners = [{ principalType: 'User', principalName: 'first' }]
  const list = () => side.demand(messages.describeDelegationTokenApi, 3, { owners })
  if ((await list()).tokens.length > 0) return
  const request = { ownerPrincipalType: 'User', ownerPrincipalName: 'first', maxLifetimeMs: 1_200_000 }
  await succeeding('create a token', () => side.demand(messages.createDelegationTokenApi, 3, request))
  await succeeding('list the token', list, ({ tokens }) => tokens.length > 0)
}

/** Retries while coordinators load and metadata reaches the broker. */
async function succeeding<Response>(
  what: string,
  ask: () => Promise<Response>,
  isComplete: (response: Response) => boolean = () => true,
): Promise<Response> {
  for (const deadline = performance.now() + 60_000; ; await delay(50)) {
    const response = await ask()
    const codes = errorCodesIn(response)
    if (codes.length === 0 && isComplete(response)) return response
    if (performance.now() > deadline) throw new Error(`cannot ${what}: error codes [${codes}]`)
  }
}

// @module-tag slow
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { STANDARD_AUTHORIZER } from '@ottla/broker-config'
import { Connection, saslLogin } from '@ottla/client/connection'
import { createLogger } from '@ottla/platform/node'
import { World } from '@ottla/platform/simulated'
import { temporaryDirectory } from '@ottla/platform/testing'
import { errorCodes, joinBytes } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { saslMechanism } from '@ottla/security'
import { expect, it, onTestFinished, vi } from 'vitest'
import { listenerSettings, plainSettings, SimulatedCluster, startDiskBroker } from '../testing/index.ts'
import { batchOf } from '../testing/served-broker.ts'
import { auditMetrics } from './audit-metrics.ts'
import { adminApis, adminTests, mixedApis } from './audited-apis.ts'
import { changesByApi } from './audited-changes.ts'

const PATIENCE = { timeout: 25_000, interval: 50 }
const topicOf = (name: string) => ({ topics: [{ name, numPartitions: 1, replicationFactor: 1 }], timeoutMs: 20_000 })
const fetchOf = (topic: string) => ({ topics: [{ topic, partitions: [{ partitionMaxBytes: 1_000_000 }] }] })

async function startAudited(own: Record<string, string>) {
  const folder = temporaryDirectory(onTestFinished)
  const file = join(folder, 'audit-1.jsonl')
  const settings = {
    ...listenerSettings({ MAIN: 'SASL_PLAINTEXT' }),
    ...plainSettings('MAIN', ['admin', 'ann']),
    'sasl.enabled.mechanisms': 'PLAIN',
    'connection.failed.authentication.delay.ms': '0',
    'authorizer.class.name': STANDARD_AUTHORIZER,
    'super.users': 'User:admin',
    'audit.log.dir': folder,
    ...own,
  }
  const disk = await startDiskBroker({ settings, logger: createLogger({ level: 'silent' }) })
  onTestFinished(async () => {
    await disk.stop()
  })
  const logIn = async (username: string, password = `${username}-secret`) => {
    const { network, clock, random } = disk.platform
    const mechanism = saslMechanism({ mechanism: 'PLAIN', username, password }, { clock, random, fetch })
    const { host, port } = disk.broker.listeners[0]!
    const authenticate = saslLogin(mechanism, random)
    const connection = await Connection.open({ network, clock, host, port, clientId: 'a\n"b', authenticate })
    onTestFinished(() => connection.close())
    return connection
  }
  const admin = await logIn('admin')
  const everything = { resourceType: 2, resourceName: '*', host: '*', operation: 2, permissionType: 3 }
  const allowAnn = () => admin.send(messages.createAclsApi, { creations: [{ ...everything, principal: 'User:ann' }] })
  return { disk, folder, file, logIn, admin, allowAnn, text: () => readFileSync(file, 'utf8') }
}

function eventsIn(text: string): Record<string, unknown>[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]))
}

async function write(connection: Connection, name: string): Promise<number> {
  const request = { acks: -1, timeoutMs: 20_000, topicData: [{ name, partitionData: [{ records: batchOf(1) }] }] }
  const { responses } = await connection.send(messages.produceApi, request, { versionMax: 12 })
  return responses[0]!.partitionResponses[0]!.errorCode
}

it('records logins, denials and changes by default, without secrets, and flushes them at shutdown', async () => {
  const { disk, file, logIn, admin, allowAnn, text } = await startAudited({ 'delegation.token.secret.key': 'k' })
  await expect(logIn('ann', 'hunter2')).rejects.toThrow()
  const ann = await logIn('ann')
  await admin.send(messages.createTopicsApi, topicOf('orders'))
  await write(ann, 'orders')
  await allowAnn()
  await write(ann, 'orders')
  const secrets = { salt: Buffer.from('hunter2'), saltedPassword: Buffer.alloc(32, 'hunter2'), iterations: 4096 }
  await admin.send(messages.alterUserScramCredentialsApi, { upsertions: [{ name: 'bo', mechanism: 1, ...secrets }] })
  const configs = ['listener.name.main.ssl.key.password', 'pasword'].map((name) => ({ name, value: 'hunter2' }))
  await ann.send(messages.incrementalAlterConfigsApi, { resources: [{ resourceType: 4, resourceName: '1', configs }] })
  const { hmac } = await ann.send(messages.createDelegationTokenApi, {})
  await disk.broker.stop()
  expect(eventsIn(text())).toMatchObject([
    { event: 'authentication', outcome: 'succeeded', principal: 'User:admin', clientHost: '127.0.0.1', node: 1 },
    { event: 'authentication', outcome: 'failed', claimedUser: 'ann', mechanism: 'PLAIN' },
    { event: 'authentication', principal: 'User:ann' },
    { event: 'change', outcome: 'succeeded', api: 'CreateTopics', resourceName: 'orders', clientId: 'a\n"b' },
    { event: 'authorization', outcome: 'denied', operation: 'WRITE', resourceName: 'orders', reason: 'no-acl' },
    { api: 'CreateAcls', detail: 'allow User:ann from * ALL on TOPIC LITERAL *' },
    { resourceType: 'USER', resourceName: 'bo', detail: 'set SCRAM-SHA-256' },
    { event: 'authorization', outcome: 'denied', operation: 'ALTER_CONFIGS' },
    { event: 'change', outcome: 'denied', detail: 'BROKER 1: set listener.name.main.ssl.key.password=[redacted]' },
    { event: 'change', outcome: 'denied', detail: 'BROKER 1: set pasword=[redacted]' },
    { api: 'CreateDelegationToken', detail: 'owner User:ann' },
  ])
  for (const secret of ['hunter2', '-secret', Buffer.from(hmac).toString('base64')])
    expect(text()).not.toContain(secret)
  expect(statSync(file).mode & 0o777).toBe(0o600)
})

it('records an allowed access once with its rule, and lets no client write the audit topic', async () => {
  const rules = { 'audit.log.rules': 'record principal=User:ann operation=write', 'audit.log.topic': 'audit' }
  const { logIn, admin, allowAnn } = await startAudited(rules)
  await admin.send(messages.createTopicsApi, topicOf('orders'))
  await allowAnn()
  const ann = await logIn('ann')
  expect([await write(ann, 'orders'), await write(ann, 'orders')]).toEqual([0, 0])
  expect(await write(ann, 'audit')).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
  await vi.waitFor(async () => {
    expect(await readTopic(admin, 'audit')).toMatchObject([
      { outcome: 'allowed', resourceName: 'orders', reason: 'allow User:ann from * ALL on TOPIC LITERAL *' },
      { outcome: 'denied', resourceName: 'audit' },
    ])
  }, PATIENCE)
})

it.each(['drop', 'refuse'])('counts dropped events when the file fails, with the policy %s', async (policy) => {
  const settings = { 'audit.log.queue.bytes': '1024', 'audit.log.when.full': policy }
  const { disk, file, logIn, admin, allowAnn, text } = await startAudited(settings)
  await allowAnn()
  const ann = await logIn('ann')
  // Wait for the metric rather than the file: a line appears in the file before its write completes, and stays in the
  // audit queue until then.
  const written = () => disk.platform.metrics.snapshot().find(({ name }) => name === auditMetrics.written.name)
  await vi.waitFor(() => expect(written()).toMatchObject({ value: 3 }), PATIENCE)
  rmSync(file)
  mkdirSync(file)
  await ann.send(messages.describeGroupsApi, { groups: Array.from({ length: 50 }, (_, index) => `g${index}`) })
  const create = async (by: Connection, name: string) =>
    (await by.send(messages.createTopicsApi, topicOf(name))).topics[0]!.errorCode
  expect(await create(ann, 'by-ann')).toBe(policy === 'drop' ? errorCodes.NONE : errorCodes.POLICY_VIOLATION)
  expect(await create(admin, 'by-admin')).toBe(errorCodes.NONE)
  rmdirSync(file)
  await vi.waitFor(() => expect(text()).toContain('"gap"'), PATIENCE)
  const events = eventsIn(text())
  expect(events.length - 1 + Number(events.at(-1)!.droppedCount)).toBe(52)
  expect(text()).toContain('by-admin')
  expect(await create(ann, 'later')).toBe(errorCodes.NONE)
})

it('rotates the file, and starts a new line after a partial one', async () => {
  const { folder, file, admin, text } = await startAudited({
    'audit.log.file.bytes': '1024',
    'audit.log.file.backups': '2',
  })
  await vi.waitFor(() => expect(text()).toContain('User:admin'), PATIENCE)
  appendFileSync(file, '{"torn')
  for (const round of [1, 2, 3, 4]) {
    const topicNames = Array.from({ length: 8 }, (_, index) => `round${round}-${index}`)
    await admin.send(messages.deleteTopicsApi, { topicNames, timeoutMs: 20_000 }, { versionMax: 5 })
    await vi.waitFor(() => expect(text()).toContain(`round${round}`), PATIENCE)
    if (round === 1) expect(text()).toContain('{"torn\n{"time"')
  }
  expect(readdirSync(folder)).toEqual(['audit-1.jsonl', 'audit-1.jsonl.1', 'audit-1.jsonl.2'])
  expect(readFileSync(`${file}.2`, 'utf8')).toContain('round2')
})

it('sends the events of every broker to the leader of the audit topic', async () => {
  await import('./audit-log.ts')
  const world = new World('audit cluster')
  const ids = [1, 2, 3]
  const cluster = await SimulatedCluster.prepare(world, {
    controllerIds: [1],
    brokerIds: ids,
    settings: { 'audit.log.topic': 'audit' },
  })
  const events = await world.run(async () => {
    await cluster.start()
    const connections = await Promise.all(ids.map((id) => cluster.connect(id)))
    for (const [index, each] of connections.entries()) await each.send(messages.createTopicsApi, topicOf(`t${index}`))
    await world.sleep(10_000)
    return (await Promise.all(connections.map((each) => readTopic(each, 'audit')))).flat()
  })
  const own = events.filter(({ resourceName, forwarded }) => resourceName !== 'audit' && !forwarded)
  expect(own.map(({ node, resourceName }) => `${node} ${resourceName}`).sort()).toEqual(['1 t0', '2 t1', '3 t2'])
})

async function readTopic(connection: Connection, topic: string): Promise<Record<string, unknown>[]> {
  const { responses } = await connection.send(messages.fetchApi, fetchOf(topic), { versionMax: 12 })
  const { records } = responses[0]!.partitions[0]!
  const text = Buffer.from(joinBytes([records ?? []].flat() as Uint8Array[])).toString()
  return (text.match(/\{"time".*?\}/g) ?? []).map((line) => JSON.parse(line))
}

it('describes the changes of exactly the APIs that the handler table marks as administrative', () => {
  const sorted = (keys: Iterable<number>) => [...keys].sort((left, right) => left - right)
  expect(sorted(changesByApi.keys())).toEqual(sorted([...adminApis, ...mixedApis]))
  expect(sorted(adminTests.keys())).toEqual(sorted(mixedApis))
})

it('records initial configs, auto-created topics and offset resets, and rejects the audit topic as a dead letter topic', async () => {
  const { disk, admin, text } = await startAudited({ 'audit.log.topic': 'audit', 'auto.create.topics.enable': 'true' })
  const configs = [{ name: 'retention.ms', value: '1000' }]
  const created = await admin.send(messages.createTopicsApi, { topics: [{ ...topicOf('orders').topics[0], configs }] })
  const metadata = () => admin.send(messages.metadataApi, { topics: [{ name: 'auto' }], allowAutoTopicCreation: true })
  await vi.waitFor(async () => expect((await metadata()).topics[0]!.errorCode).toBe(0), PATIENCE)
  await admin.send(messages.findCoordinatorApi, { coordinatorKeys: ['g'] })
  const resetShares = { groupId: 'pickers', topics: [{ topicName: 'orders', partitions: [{ startOffset: 0 }] }] }
  await vi.waitFor(async () => {
    const { responses } = await admin.send(messages.alterShareGroupOffsetsApi, resetShares)
    expect(responses[0]?.partitions[0]?.errorCode).toBe(0)
  }, PATIENCE)
  await admin.send(messages.deleteShareGroupOffsetsApi, resetShares)
  const topics = [{ topicId: created.topics[0]!.topicId, partitions: [{ committedOffset: 5 }] }]
  for (const _ of [1, 2]) await admin.send(messages.offsetCommitApi, { groupId: 'pickers2', topics })
  await admin.send(messages.leaveGroupApi, { groupId: 'g', members: [{ groupInstanceId: 'i' }] })
  await admin.send(messages.writeTxnMarkersApi, {
    markers: [{ producerId: 9, topics: [{ name: 'orders', partitionIndexes: [0] }] }],
  })
  const deadLetters = [{ name: 'errors.deadletterqueue.topic.name', value: 'audit' }]
  await admin.send(messages.incrementalAlterConfigsApi, {
    resources: [{ resourceType: 32, resourceName: 'g', configs: deadLetters }],
  })
  await disk.stop()
  const events = eventsIn(text())
  const lines = events.map(({ api, resourceName, detail }) => `${api} ${resourceName} ${detail}`)
  expect(lines).toEqual(
    expect.arrayContaining([
      'CreateTopics orders set retention.ms=1000',
      'Metadata auto 1 partitions, replication factor 1',
      'AlterShareGroupOffsets pickers orders partition 0 to offset 0',
      'DeleteShareGroupOffsets pickers orders',
      'WriteTxnMarkers orders partition 0: abort the transaction of producer 9',
      expect.stringMatching(/^LeaveGroup g /),
    ]),
  )
  expect(lines.filter((line) => line.startsWith('OffsetCommit'))).toEqual([
    'OffsetCommit pickers2 orders partition 0 to offset 5',
  ])
  expect(events.findLast(({ api }) => api === 'IncrementalAlterConfigs')).toMatchObject({ error: 'INVALID_CONFIG' })
})

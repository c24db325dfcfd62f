// @module-tag conformance
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { type DiskBroker, listenerSettings, plainSettings, startDiskBroker } from '@ottla/broker/testing'
import { createLogger } from '@ottla/platform/node'
import { crc32c, errorCodes } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import {
  ATTRIBUTES_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  CRC_AT,
  LENGTH_AT,
  RecordBatchBuilder,
} from '@ottla/protocol/record'
import { saltPassword } from '@ottla/security'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { ScramReplay } from './sasl-tokens.ts'
import { addressOf, Caller, errorCodesIn, WITH_AUTHORIZER } from './secured-broker.ts'

/**
 * Tests the kinds of published Kafka CVEs that are observable on the wire. The tests for the other kinds are beside their
 * code, and name their CVEs.
 */

const { SASL_AUTHENTICATION_FAILED, TOPIC_AUTHORIZATION_FAILED, INVALID_REQUEST } = errorCodes
const rule = { resourceType: 2, resourceName: 'orders', principal: 'User:ann', host: '*', permissionType: 3 }
const [READ, WRITE] = [3, 4]
let disk: DiskBroker
let admin: Caller

beforeAll(async () => {
  const settings = {
    ...listenerSettings({ MAIN: 'SASL_PLAINTEXT' }),
    ...plainSettings('MAIN', ['admin', 'ann', 'bob']),
    ...WITH_AUTHORIZER,
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    'connection.failed.authentication.delay.ms': '0',
  }
  disk = await startDiskBroker({ settings, logger: createLogger({ level: 'silent' }) })
  admin = await Caller.open(addressOf(disk, 'MAIN'), 'admin')
  const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1 }]
  await admin.must(messages.createTopicsApi, { topics, timeoutMs: 60_000 })
  await admin.must(messages.createAclsApi, { creations: [READ, WRITE].map((operation) => ({ ...rule, operation })) })
  const secret = { salt: Buffer.from('salt'), iterations: 4096 }
  const saltedPassword = await saltPassword('SCRAM-SHA-256', 'ann-secret', secret)
  const upsertions = [{ name: 'ann', mechanism: 1, saltedPassword, ...secret }]
  await admin.must(messages.alterUserScramCredentialsApi, { upsertions })
})

afterAll(async () => {
  admin.raw.close()
  await disk.stop()
})

async function open(user?: string): Promise<Caller> {
  const caller = await Caller.open(addressOf(disk, 'MAIN'), user)
  onTestFinished(() => caller.raw.close())
  return caller
}

async function beginLogin(mechanism: string) {
  const caller = await open()
  await caller.must(messages.saslHandshakeApi, { mechanism })
  return async (token: string) => {
    const { errorCode, authBytes } = (await caller.ask(messages.saslAuthenticateApi, {
      authBytes: Buffer.from(token),
    }))!
    return { errorCode, token: Buffer.from(authBytes).toString() }
  }
}

async function fetchErrors(user: string, replicaId = -1): Promise<number[]> {
  const request = { replicaId, topics: [{ topic: 'orders', partitions: [{}] }] }
  return errorCodesIn(await (await open(user)).ask(messages.fetchApi, request, 12))
}

async function writeErrors(records: Uint8Array): Promise<number[]> {
  const request = { acks: -1, timeoutMs: 60_000, topicData: [{ name: 'orders', partitionData: [{ records }] }] }
  return errorCodesIn(await (await open('ann')).ask(messages.produceApi, request, 9))
}

it.each([
  ['PLAIN', 'admin\0ann\0ann-secret'],
  ['SCRAM-SHA-256', 'n,a=admin,n=ann,r=abc'],
])('CVE-2017-12610: a %s user cannot impersonate another through the authorization ID', async (mechanism, token) => {
  expect((await (await beginLogin(mechanism))(token)).errorCode).toBe(SASL_AUTHENTICATION_FAILED)
})

it('CVE-2018-1288: a consumer cannot fetch as a replica', async () => {
  expect([await fetchErrors('ann'), await fetchErrors('ann', 2)]).toEqual([[], [TOPIC_AUTHORIZATION_FAILED]])
})

it('CVE-2018-17196: a transactional batch is authorized even if the request has no transactional ID', async () => {
  const batch = new RecordBatchBuilder({ producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true })
  batch.append(0, null, null)
  expect(await writeErrors(batch.buildSync())).toEqual([errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED])
})

it('CVE-2021-38153: passwords are compared in constant time at a fixed length, even for unknown users', async () => {
  const compare = vi.spyOn(crypto, 'timingSafeEqual')
  syncBuiltinESMExports()
  onTestFinished(() => {
    compare.mockRestore()
    syncBuiltinESMExports()
  })
  const tokens = ['\0ann\0ann-secret', '\0ann\0a', `\0ann\0${'a'.repeat(500)}`, '\0zoe\0a']
  for (const token of tokens) await (await beginLogin('PLAIN'))(token)
  expect(compare.mock.calls.map((pair) => pair.map(({ byteLength }) => byteLength))).toEqual(tokens.map(() => [32, 32]))
})

it.each([
  ['a frame of 2 GB', '7fffffff'],
  ['a frame of 50 MB', '02faf080'],
  ['a mechanism of 32 KB in 12 bytes', '0000000c0011000100000001ffff7fff'],
  ['two billion tagged fields', '0000000f0012000300000001ffffffffffff07'],
])('CVE-2022-34917: announcing %s before authentication only closes the connection', async (_what, hex) => {
  const { raw } = await open()
  raw.send(Buffer.from(hex, 'hex'))
  await expect(raw.nextFrame()).rejects.toThrow('closed')
  expect(await fetchErrors('ann')).toEqual([])
})

it('CVE-2023-34455: a Snappy block that declares 2 GB is rejected', async () => {
  const bomb = Buffer.from('ffffffff07000a', 'hex')
  const batch = new RecordBatchBuilder()
  batch.append(0, null, null)
  const bytes = Buffer.concat([batch.buildSync().subarray(0, BATCH_HEADER_BYTES), bomb])
  bytes.writeInt32BE(bytes.length - BATCH_PREFIX_BYTES, LENGTH_AT)
  bytes.writeInt16BE(2, ATTRIBUTES_AT)
  bytes.writeUInt32BE(crc32c(bytes.subarray(ATTRIBUTES_AT)), CRC_AT)
  expect(await writeErrors(bytes)).toHaveLength(1)
})

it('CVE-2024-27309: removing one ACL of a resource keeps its other ACLs in force', async () => {
  const own = { ...rule, principal: 'User:bob' }
  const creations = [READ, WRITE].map((operation) => ({ ...own, operation, permissionType: 2 }))
  await admin.must(messages.createAclsApi, { creations: [...creations, { ...own, operation: READ }] })
  const any = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, hostFilter: null }
  const remove = (operation: number) =>
    admin.must(messages.deleteAclsApi, {
      filters: [{ ...any, principalFilter: 'User:bob', operation, permissionType: 2 }],
    })
  await remove(WRITE)
  expect(await fetchErrors('bob')).toEqual([TOPIC_AUTHORIZATION_FAILED])
  await remove(READ)
  expect(await fetchErrors('bob')).toEqual([])
})

it('CVE-2024-56128: the final SCRAM message must have the nonce of its own exchange', async () => {
  const logIn = async (last: (own: string) => string) => {
    const [send, scram] = [await beginLogin('SCRAM-SHA-256'), new ScramReplay('SCRAM-SHA-256')]
    scram.receive((await send(scram.send('n,,n=ann,r=abc', ''))).token, 'r=NONCE')
    const message = scram.send(last('c=biws,r=NONCE,p=AA=='), 'ann-secret')
    return { message, errorCode: (await send(message)).errorCode }
  }
  const { message, errorCode } = await logIn((own) => own)
  expect(errorCode).toBe(errorCodes.NONE)
  for (const last of [() => message, (own: string) => own.replace('r=', 'r=x')]) {
    expect((await logIn(last)).errorCode).toBe(SASL_AUTHENTICATION_FAILED)
  }
})

it.each([
  ['CVE-2025-27819', 'plain.sasl.jaas.config', 'com.sun.security.auth.module.JndiLoginModule required;'],
  ['CVE-2025-27818', 'plain.sasl.jaas.config', 'com.sun.security.auth.module.LdapLoginModule required;'],
  ['CVE-2023-25194', 'principal.builder.class', 'com.example.Builder'],
])('%s: a request cannot set a class in %s', async (_cve, setting, value) => {
  const resources = [
    { resourceType: 4, resourceName: '1', configs: [{ name: `listener.name.main.${setting}`, value }] },
  ]
  expect(errorCodesIn(await admin.ask(messages.incrementalAlterConfigsApi, { resources }))).toEqual([INVALID_REQUEST])
})

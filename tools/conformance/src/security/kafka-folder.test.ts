// @module-tag conformance
import { join } from 'node:path'
import { listenerSettings, plainSettings, startDiskBroker } from '@ottla/broker/testing'
import { createLogger } from '@ottla/platform/node'
import { errorCodes } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, onTestFinished, test } from 'vitest'
import { FolderCopy } from '../folder/folder-copy.ts'
import { addressOf, Caller, errorCodesIn, WITH_AUTHORIZER } from './secured-broker.ts'

/**
 * The data directory has alice's SCRAM credential, an ACL that lets her read topics with the prefix `pla`, and her 1
 * MiB/s produce quota.
 */
test('enforces the ACLs, SCRAM users and quotas in a data directory of Apache Kafka 3.9.1', {
  timeout: 120_000,
}, async () => {
  const copy = await FolderCopy.of(join(import.meta.dirname, '../../testdata/kafka-3.9.1/clean.tar.gz'))
  const settings = {
    ...listenerSettings({ MAIN: 'SASL_PLAINTEXT' }),
    ...plainSettings('MAIN', ['admin', 'alice', 'bob']),
    ...WITH_AUTHORIZER,
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  }
  const disk = await startDiskBroker({ settings, directory: copy.data, logger: createLogger({ level: 'silent' }) })
  onTestFinished(() => disk.stop().finally(() => copy.remove()))
  const open = async (user?: string) => {
    const caller = await Caller.open(addressOf(disk, 'MAIN'), user)
    onTestFinished(() => caller.raw.close())
    return caller
  }
  const [alice, bob, stranger] = [await open('alice'), await open('bob'), await open()]
  const read = async (caller: Caller, topic: string) =>
    errorCodesIn(await caller.ask(messages.fetchApi, { topics: [{ topic, partitions: [{ fetchOffset: 135 }] }] }, 12))
  const rejected = [errorCodes.TOPIC_AUTHORIZATION_FAILED]
  expect([await read(alice, 'plain'), await read(alice, 'codec-gzip'), await read(bob, 'plain')]).toEqual([
    [],
    rejected,
    rejected,
  ])

  await stranger.ask(messages.saslHandshakeApi, { mechanism: 'SCRAM-SHA-256' })
  const challenge = await stranger.must(messages.saslAuthenticateApi, { authBytes: Buffer.from('n,,n=alice,r=abc') })
  expect(Buffer.from(challenge.authBytes).toString()).toMatch(/,i=8192$/)

  // Rejected requests also count against quotas. This batch exceeds alice's quota over all its windows.
  const batch = new RecordBatchBuilder()
  batch.append(0, null, new Uint8Array(15_000_000))
  const request = { acks: 1, topicData: [{ name: 'plain', partitionData: [{ records: batch.buildSync() }] }] }
  const [ofAlice, ofBob] = [
    await alice.ask(messages.produceApi, request, 9),
    await bob.ask(messages.produceApi, request, 9),
  ]
  expect(errorCodesIn(ofAlice)).toEqual(rejected)
  expect([ofAlice!.throttleTimeMs > 0, ofBob!.throttleTimeMs]).toEqual([true, 0])
})

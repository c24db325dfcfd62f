// @module-tag tools

// @ts-nocheck
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { connect, string } from '@ottla/client'
import { BrokerProcess, ottla } from '@ottla/rig'
import { expect, onTestFinished, test, vi } from 'vitest'
import { launchSecured } from '../secured-launch.ts'

test('a broker with network threads returns the records of every codec, with TLS and after a login', async ({
  skip,
}) => {
  skip(process.platform !== 'linux', 'network threads need Linux')
  const { broker, tls, saslPort } = await launchSecured(ottla(), { settings: { 'network.threads.mode': 'on' } })
  onTestFinished(() => broker.dispose())
  const ways = {
    tls: {
      bootstrapServers: tls.bootstrap,
      'security.protocol': 'SSL',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': tls.authority,
    },
    login: {
      bootstrapServers: `127.0.0.1:${saslPort}`,
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="ann-secret";',
    },
  }
  for (const [topic, options] of Object.entries(ways)) {
    const client = await connect(options)
    onTestFinished(() => client.close())
    await client.admin.topics.create([{ name: topic, partitions: 1, configs: { 'cleanup.policy': 'compact' } }])
    const sent = []
    for (const compressionType of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
      const producer = client.producer({ compressionType, batchSize: 100_000 })
      const values = Array.from({ length: 5_000 }, (_, id) =>
        JSON.stringify({ id, compressionType, total: Math.sqrt(id) }),
      )
      await Promise.all(values.map((value) => producer.send(topic, { key: value, value })))
      await expect(producer.send(topic, { value: 'no key' })).rejects.toMatchObject({ errorName: 'INVALID_RECORD' })
      sent.push(...values)
    }
    const read = []
    for await (const { value } of client.consumer({ topics: [topic], value: string(), autoOffsetReset: 'earliest' }))
      if (read.push(value) === sent.length) break
    expect(read).toEqual(sent)
  }
  const tasks = `/proc/${broker.pid}/task`
  expect(readdirSync(tasks).map((id) => readFileSync(`${tasks}/${id}/comm`, 'utf8'))).toContain('ottla-network\n')
})

test('a connection without TLS is on a network thread only while its requests are large', async ({ skip }) => {
  skip(process.platform !== 'linux', 'network threads need Linux')
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'network.threads.mode': 'on' } })
  onTestFinished(() => broker.dispose())
  const client = await connect({ bootstrapServers: broker.bootstrap })
  onTestFinished(() => client.close())
  await client.admin.topics.create([{ name: 'events', partitions: 1 }])
  // A connection that a thread reads has two descriptors.
  const countMoved = () => {
    const folder = `/proc/${broker.pid}/fd`
    const sockets = readdirSync(folder)
      .map((name) => readlinkSync(`${folder}/${name}`))
      .filter((target) => target.startsWith('socket:'))
    return sockets.length - new Set(sockets).size
  }
  const sent = []
  const [plain, lz4] = ['none', 'lz4'].map((compressionType) => client.producer({ compressionType, lingerMs: 0 }))
  for (const [producer, eventCount, movedCount] of [
    [plain, 1_000, 0],
    [plain, 5_000, 1],
    [plain, 1, 0],
    [lz4, 2_000, 1],
    [lz4, 1, 0],
  ]) {
    for (let count = 0; count < 40; count++) {
      const events = Array.from({ length: eventCount }, (_, id) => ({ id, total: Math.sqrt(id + sent.length) }))
      sent.push(JSON.stringify(events))
      await producer.send('events', { value: sent.at(-1) })
    }
    await vi.waitFor(() => expect(countMoved()).toBe(movedCount), { timeout: 60_000 })
  }
  const read = []
  for await (const { value } of client.consumer({ topics: ['events'], value: string(), autoOffsetReset: 'earliest' }))
    if (read.push(value) === sent.length) break
  expect(read).toEqual(sent)
})

// @module-tag conformance
import { once } from 'node:events'
import net, { type AddressInfo } from 'node:net'
import tls from 'node:tls'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type ISocketFactory, Kafka, type KafkaConfig } from '@ottla/client/kafkajs'
import { TestAuthority } from '@ottla/platform/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'

const authority = new TestAuthority()
let broker: DiskBroker
let server: tls.Server

/** Starts a broker that clients can reach only through TLS. */
beforeAll(async () => {
  const { certificate: cert, key } = authority.issue({ name: 'broker', hosts: ['127.0.0.1'] })
  server = tls.createServer({ cert, key }, (socket) => {
    const way = net.connect(broker.broker.listeners[0]!.port, '127.0.0.1')
    socket.pipe(way).pipe(socket)
    for (const end of [socket, way]) end.on('error', () => undefined)
  })
  server.on('tlsClientError', () => undefined).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  broker = await startDiskBroker({ settings: { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}` } })
})

afterAll(async () => {
  server.close()
  await broker.stop()
})

async function topicsBy(config: Omit<KafkaConfig, 'brokers'>): Promise<string[]> {
  const { port } = server.address() as AddressInfo
  const admin = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: 0, retry: { retries: 0 }, ...config }).admin()
  try {
    await admin.connect()
    await admin.createTopics({ topics: [{ topic: 'one' }] })
    return await admin.listTopics()
  } finally {
    await admin.disconnect()
  }
}

it('passes TLS options to Node', async () => {
  expect(await topicsBy({ ssl: { ca: [authority.certificate] } })).toEqual(['one'])
  await expect(topicsBy({ ssl: true })).rejects.toThrow(/certificate/)
  await expect(topicsBy({})).rejects.toThrow('closed the connection')
})

it('uses a custom socket factory', async () => {
  let count = 0
  const socketFactory: ISocketFactory = ({ host, port, ssl, onConnect }) => {
    count += 1
    return tls.connect({ host, port, ...ssl }, onConnect)
  }
  expect(await topicsBy({ ssl: { ca: authority.certificate }, socketFactory })).toEqual(['one'])
  expect(count).toBeGreaterThan(0)
})

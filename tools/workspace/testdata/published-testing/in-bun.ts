import { expect, test } from 'bun:test'
import { connect } from '@ottla/client'
import { startBroker, startPlatform } from '@ottla/testing'
import placeOrder from './place-order.cjs'

test('orders are placed', async () => {
  await using kafka = await startBroker({ topics: ['orders'] })
  await placeOrder(kafka.brokers, { id: 'a' })
  await kafka.topic('orders').expectRecords([{ key: 'a' }])
}, 60_000)

test.each([true, 'mutual'] as const)('tls: %s', async (tls) => {
  await using kafka = await startBroker({ tls, topics: ['orders'] })
  const { ca, cert, key } = kafka.certificates('ann')
  const options = { bootstrapServers: kafka.bootstrapServers, securityProtocol: 'SSL', sslTruststoreCertificates: ca } as const
  await using client = await connect({ ...options, sslKeystoreCertificateChain: cert, sslKeystoreKey: key })
  await client.produce('orders', [{ value: 'a' }])
  await kafka.topic('orders').expectRecords(['a'])
  if (tls !== 'mutual') return
  await using other = await startBroker({ tls })
  const foreign = other.certificates('ann')
  await expect(connect(options)).rejects.toThrow()
  await expect(connect({ ...options, sslKeystoreCertificateChain: foreign.cert, sslKeystoreKey: foreign.key })).rejects.toThrow()
}, 60_000)

test('a registry', async () => {
  await using kafka = await startPlatform({ registry: true })
  expect(await (await fetch(`${kafka.registry.url}/subjects`)).text()).toBe('[]')
}, 60_000)

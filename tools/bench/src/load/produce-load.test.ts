// @module-tag tools
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { externalBroker } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import { runProduceLoad } from './produce-load.ts'

test('ends although a connection has no batch to send', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const target = externalBroker(`127.0.0.1:${(server.address() as AddressInfo).port}`)
  const load = {
    topic: 'orders',
    partitions: 1,
    batches: [],
    connections: 2,
    inFlight: 5,
    acks: 1,
    isIdempotent: false,
  }
  expect(await runProduceLoad(target, { ...load, bytes: 0 })).toMatchObject({ records: 0 })
})

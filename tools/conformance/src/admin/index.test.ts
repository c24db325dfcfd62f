// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { adminChecks, runAdminCheck } from './index.ts'

let broker: DiskBroker
beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})
afterAll(() => broker.stop())

/** The checks that the test broker may skip as unsupported. `pnpm conformance admin --broker kafka` runs them all. */
const notHere = /access rules|Kafka Streams/

it.each(adminChecks.map((check) => [check.name, check] as const))('the admin client %s', async (name, check) => {
  const reason = await runAdminCheck(check, broker.bootstrap)
  if (!notHere.test(name)) expect(reason).toBeUndefined()
})

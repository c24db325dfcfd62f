import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, type Serde, string, TransientError, topic } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { KafkaStreams, resetApplication, StreamsBuilder } from '../index.ts'

const stateDir = temporaryDirectory(afterAll)
let broker: DiskBroker
let client: Client

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
})

afterAll(async () => {
  await client.close()
  await broker.stop()
})

const topicNames = async (prefix: string) =>
  (await client.admin.listTopics()).flatMap(({ name }) => (name.startsWith(prefix) ? name : [])).sort()

/**
 * Builds a word count topology whose serde fails temporarily twice: once for the repartition topic and once for the
 * store.
 */
function counting(applicationId: string) {
  const outages = new Set(['serialize', 'prepare'])
  const flaky: Serde<string> = {
    ...string(),
    serialize: (value) => (outages.delete('serialize') ? Promise.reject(new TransientError('503')) : value),
    prepare: () => (outages.delete('prepare') ? Promise.reject(new TransientError('503')) : undefined),
  }
  const counts: (number | null)[] = []
  const builder = new StreamsBuilder()
  builder
    .stream(topic(`${applicationId}-words`, { key: string(), value: string() }))
    .groupBy((_, word) => word, flaky)
    .count({ store: 'counts', isCached: false })
    .toStream()
    .foreach((count) => void counts.push(count))
  const app = new KafkaStreams(builder.build(), { applicationId, client, stateDir })
  onTestFinished(() => app.close())
  return { app, counts }
}

test('an application counts from zero again after a reset, but is not reset while it runs', async () => {
  await client.produce('again-words', [{ value: 'tea' }, { value: 'tea' }])
  const first = counting('again')
  await first.app.start()
  await vi.waitFor(() => expect(first.counts).toEqual([1, 2]), 30_000)
  await expect(resetApplication(client, { applicationId: 'again' })).rejects.toThrow('again is still running')
  await first.app.close()

  const second = counting('again')
  expect(await second.app.reset()).toMatchObject({
    deletedTopics: ['again-counts-changelog', 'again-counts-repartition'],
    offsets: [{ topic: 'again-words', partition: 0, offset: 0 }],
  })
  await second.app.start()
  await vi.waitFor(() => expect(second.counts).toEqual([1, 2]), 30_000)
})

test('without a topology it keeps input, output and the topics of an application with a longer id', async () => {
  const kept = ['shop-db-changelog', 'shop-eu-sums-changelog', 'shop-results']
  const internal = ['shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic', 'shop-sums-changelog']
  for (const name of [...kept, ...internal]) await client.produce(name, [{ key: 'k', value: 'v' }])
  const atEnd = (name: string) => ({ topic: name, partition: 0, offset: 1 })
  await client.admin.groups.commit('shop', [atEnd('shop-db-changelog'), atEnd(internal[0]!)])
  await client.admin.groups.commit('shop-eu', [atEnd('shop-results')])

  const plan = await resetApplication(client, { applicationId: 'shop', dryRun: true })
  expect(plan).toMatchObject({ deletedTopics: internal, keptTopics: ['shop-eu-sums-changelog'] })
  expect(await topicNames('shop')).toHaveLength(5)

  expect(await resetApplication(client, { applicationId: 'shop' })).toEqual(plan)
  await vi.waitFor(async () => expect(await topicNames('shop')).toEqual(kept), 30_000)
  expect(await client.admin.groups.committed('shop')).toMatchObject([{ topic: 'shop-db-changelog', offset: 0 }])

  const later = await resetApplication(client, { applicationId: 'shop', to: new Date('2200-01-01') })
  expect(later.offsets).toEqual([atEnd('shop-db-changelog')])
  await resetApplication(client, { applicationId: 'shop', to: 'none' })
  expect(await resetApplication(client, { applicationId: 'shop', dryRun: true })).toMatchObject({ hadGroup: false })
})

test('a misspelt option is rejected before anything is deleted', async () => {
  await client.produce('typo-sums-changelog', [{ key: 'k', value: 'v' }])
  const options = { applicationId: 'typo', dryrun: true }
  await expect(resetApplication(client, options)).rejects.toThrow('did you mean dryRun?')
  expect(await topicNames('typo')).toEqual(['typo-sums-changelog'])
})

import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { ReplacedError, SchemasWriter } from './schemas-writer.ts'

let kafka: DiskBroker
let client: Client

beforeAll(async () => {
  kafka = await startDiskBroker()
  client = await connect({ bootstrapServers: kafka.bootstrap })
})

afterAll(async () => {
  await client?.close()
  await kafka?.stop()
})

async function writersOf(topic: string) {
  await client.admin.createTopic({ name: topic, partitions: 1 })
  const { id } = await client.topic(topic, { fresh: true })
  const writer = () => new SchemasWriter({ client, topic, topicId: id, clock: kafka.platform.clock })
  return [writer(), writer()] as const
}

const record = (key: string) => ({ key, value: 'x' })

it('fences a leader that was paused while another one took over', async () => {
  const [old, next] = await writersOf('paused')
  await old.begin({ isOwn: false })
  expect(await old.append([record('a'), record('b')])).toBe(1)
  await next.begin({ isOwn: false })
  expect(await next.append([record('c')])).toBe(2)
  await expect(old.append([record('late')])).rejects.toBeInstanceOf(ReplacedError)
  // The old leader cannot renew its epoch either.
  await expect(old.begin({ isOwn: true })).rejects.toBeInstanceOf(ReplacedError)
  expect(await next.append([record('d')])).toBe(3)
  const keys: string[] = []
  for await (const { key } of client.read({ topic: 'paused', partition: 0, from: 'earliest', until: 'end' })) {
    keys.push(new TextDecoder().decode(key!))
  }
  expect(keys).toEqual(['a', 'b', 'c', 'd'])
})

it('renews its own epoch', async () => {
  const [writer] = await writersOf('renewed')
  await writer.begin({ isOwn: false })
  await writer.append([record('a')])
  await writer.begin({ isOwn: true })
  expect(await writer.append([record('b')])).toBe(1)
})

it('reports that a deleted topic cannot be written', async () => {
  const [writer] = await writersOf('gone')
  await writer.begin({ isOwn: false })
  await client.admin.topics.delete(['gone'])
  await expect(writer.append([record('a')])).rejects.toThrow(/^The topic gone could not be written: /)
})

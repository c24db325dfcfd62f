import { Connection } from '@ottla/client/connection'
import { createTopicsApi, incrementalAlterConfigsApi, produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder, type RecordHeader } from '@ottla/protocol/record'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import type { SchemaIds, SchemaPlace } from '../../schemas/schema-ids.ts'
import { type DiskBroker, startDiskBroker } from '../../testing/disk-broker.ts'

const GUID = '01020304-0506-0708-090a-0b0c0d0e0f10'
/** The lookups that the fake registry received, and the function that decides its responses. */
let asked: (readonly [number | string, SchemaPlace])[] = []
let answer: (id: number | string) => boolean | Promise<boolean>
const schemaIds: SchemaIds = {
  belongs(id, place) {
    asked.push([id, place])
    return answer(id)
  },
}

let kafka: DiskBroker
let connection: Connection

beforeAll(async () => {
  kafka = await startDiskBroker({ schemaIds })
  connection = await connect(kafka)
  await create(connection, 'values', { 'confluent.value.schema.validation': 'true' })
  await create(connection, 'plain')
})
beforeEach(() => {
  asked = []
  answer = (id) => id === 7 || id === GUID
})
afterAll(async () => {
  connection?.close()
  await kafka?.stop()
})

function connect({ platform, broker }: DiskBroker): Promise<Connection> {
  return Connection.open({ ...platform, host: '127.0.0.1', port: broker.listeners[0]!.port, clientId: 'test' })
}

async function create(connection: Connection, name: string, config: Record<string, string> = {}): Promise<number> {
  const configs = Object.entries(config).map(([name, value]) => ({ name, value }))
  const topic = { name, numPartitions: 1, replicationFactor: 1, configs }
  const { topics } = await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 10_000 })
  return topics[0]!.errorCode
}

interface Sent {
  readonly key?: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers?: readonly RecordHeader[]
}

async function produce(topic: string, sent: readonly Sent[], compression: 'none' | 'gzip' = 'none', to = connection) {
  const builder = new RecordBatchBuilder({ compression })
  for (const { key = null, value, headers = [] } of sent) builder.append(Date.now(), key, value, headers)
  const partitionData = [{ index: 0, records: await builder.build() }]
  const request = { acks: -1, timeoutMs: 10_000, topicData: [{ name: topic, partitionData }] }
  const { responses } = await to.send(produceApi, request, { versionMax: 12 })
  const { errorCode, errorMessage, recordErrors } = responses[0]!.partitionResponses[0]!
  return {
    errorCode,
    errorMessage,
    recordErrors: recordErrors.map((one) => [one.batchIndex, one.batchIndexErrorMessage]),
  }
}

const withId = (id: number) => ({ value: Buffer.from([0, 0, 0, 0, id, 1, 2]) })
const fine = { errorCode: 0, errorMessage: null, recordErrors: [] }

it('accepts records with a schema of their subject, by id or GUID, and tombstones', async () => {
  const header = { key: '__value_schema_id', value: Buffer.from(`01${GUID.replaceAll('-', '')}`, 'hex') }
  const records = [withId(7), withId(7), { value: null }, { value: Buffer.from('x'), headers: [header] }]
  expect(await produce('values', records)).toEqual(fine)
  expect(await produce('values', records, 'gzip')).toEqual(fine)
  expect(asked.slice(0, 2)).toEqual([
    [7, { topic: 'values', part: 'value', strategy: 'topic' }],
    [GUID, { topic: 'values', part: 'value', strategy: 'topic' }],
  ])
})

it.each(['none', 'gzip'] as const)(
  'rejects a batch with other records, and lists each of them (%s)',
  async (compression) => {
    const records = [withId(7), { value: Buffer.from('{"a":1}') }, withId(8), { value: Buffer.from([0, 0]) }]
    expect(await produce('values', records, compression)).toEqual({
      errorCode: 87,
      errorMessage: '3 records have no schema of the topic',
      recordErrors: [
        [1, 'the value does not begin with the id of a schema'],
        [2, 'schema 8 of the value does not belong to a subject of values'],
        [3, 'the value does not begin with the id of a schema'],
      ],
    })
  },
)

it('looks up each unknown schema once, and returns a retriable error if the registry is down', async () => {
  answer = async (id) => id === 7
  const records = [withId(8), withId(7), withId(8), withId(7)]
  const { recordErrors } = await produce('values', records)
  expect(recordErrors.map(([index]) => index)).toEqual([0, 2])
  expect(asked).toHaveLength(2)
  answer = () => Promise.reject(new Error('gone'))
  expect(await produce('values', [withId(7)])).toMatchObject({
    errorCode: 7,
    errorMessage: 'the schema registry does not respond: gone',
  })
})

it('validates keys if configured, and nothing in other topics', async () => {
  const recordName = 'io.confluent.kafka.serializers.subject.RecordNameStrategy'
  await create(connection, 'keys', {
    'confluent.key.schema.validation': 'true',
    'confluent.key.subject.name.strategy': recordName,
  })
  const key = withId(7).value
  expect(await produce('keys', [{ key, value: Buffer.from('x') }])).toEqual(fine)
  expect(asked).toEqual([[7, { topic: 'keys', part: 'key', strategy: 'record' }]])
  expect((await produce('keys', [{ key: Buffer.from('k'), value: key }])).errorCode).toBe(87)
  asked = []
  expect(await produce('plain', [{ value: Buffer.from('x') }])).toEqual(fine)
  expect(asked).toEqual([])
  // A config change takes effect immediately.
  const setting = { name: 'confluent.value.schema.validation', configOperation: 0, value: 'true' }
  const resources = [{ resourceType: 2, resourceName: 'plain', configs: [setting] }]
  await connection.send(incrementalAlterConfigsApi, { resources })
  expect((await produce('plain', [{ value: Buffer.from('x') }])).errorCode).toBe(87)
})

it('rejects an unknown subject name strategy, and all records if the broker has no registry', async () => {
  expect(await create(connection, 'wrong', { 'confluent.value.subject.name.strategy': 'Mine' })).toBe(40)
  const without = await startDiskBroker()
  const other = await connect(without)
  await create(other, 'values', { 'confluent.value.schema.validation': 'true' })
  const { recordErrors } = await produce('values', [withId(7)], 'none', other)
  expect(recordErrors).toEqual([
    [0, 'cannot validate schemas, because confluent.schema.registry.url is not set on this broker'],
  ])
  other.close()
  await without.stop()
})

import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { startKafka, type TestKafka, TestProxy } from './testing/test-proxy.ts'

let kafka: TestKafka
let proxy: TestProxy
let cluster: string

beforeAll(async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  kafka = await startKafka({ settings: { 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' } })
  proxy = await TestProxy.start(kafka)
  cluster = `${proxy.url}/v3/clusters/${kafka.client.metadata.clusterId}`
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

const get = async (path: string) => (await proxy.ask(`GET ${cluster}${path}`)).json
const statusOf = async (method: string, path: string, body?: object) =>
  (await proxy.ask(`${method} ${cluster}${path}`, { body })).status
const soon = (check: () => Promise<unknown>) => vi.waitFor(check, { timeout: 60_000, interval: 20 })

it('creates, grows and deletes a topic', async () => {
  const body = { topic_name: 'orders', partitions_count: 2, configs: [{ name: 'cleanup.policy', value: 'compact' }] }
  expect(await statusOf('POST', '/topics', { ...body, validate_only: true })).toBe(200)
  expect((await get('/topics/orders')).error_code).toBe(40403)
  const created = await proxy.ask(`POST ${cluster}/topics`, { body })
  expect([created.status, created.headers.location]).toEqual([201, `${cluster}/topics/orders`])
  expect(created.json).toMatchObject({
    kind: 'KafkaTopic',
    metadata: { resource_name: `crn:///kafka=${kafka.client.metadata.clusterId}/topic=orders` },
    partitions_count: 2,
    replication_factor: 1,
  })
  expect((await proxy.ask(`POST ${cluster}/topics`, { body })).json.error_code).toBe(40002)
  await soon(async () => expect(await statusOf('PATCH', '/topics/orders', { partitions_count: 3 })).toBe(200))
  await soon(async () => expect((await get('/topics/orders/partitions')).data).toHaveLength(3))
  expect((await get('/topics?include_authorized_operations=true')).data[0].authorized_operations).toContain(
    'DESCRIBE_CONFIGS',
  )
  expect(await statusOf('DELETE', '/topics/orders')).toBe(204)
  await soon(async () => expect((await get('/topics')).data).toEqual([]))
})

it('creates a topic with the given replica assignments', async () => {
  const { broker_id } = (await get('/brokers')).data[0]
  const assigned = (...ids: number[]) => ids.map((partition_id) => ({ partition_id, broker_ids: [broker_id] }))
  expect(await statusOf('POST', '/topics', { topic_name: 'placed', replicas_assignments: assigned(0, 2) })).toBe(400)
  expect(await statusOf('POST', '/topics', { topic_name: 'placed', replicas_assignments: assigned(1, 0) })).toBe(201)
  await soon(async () =>
    expect(await get(`/topics/placed/partitions/1/replicas/${broker_id}`)).toMatchObject({ is_leader: true }),
  )
})

it("accepts assignments keyed by partition and returns offsets, as in Confluent's specification", async () => {
  const { broker_id } = (await get('/brokers')).data[0]
  const create = (replicas_assignments: object) =>
    statusOf('POST', '/topics', { topic_name: 'mapped', replicas_assignments })
  expect([await create({ first: [broker_id] }), await create({ 0: Array(200_001).fill('x') })]).toEqual([400, 413])
  expect(await create({ 0: [broker_id], 1: [broker_id] })).toBe(201)
  await kafka.client.produce('mapped', [{ value: 'x', partition: 1 }])
  expect(await get('/topics/mapped/partitions/1/offset')).toMatchObject({
    kind: 'KafkaPartitionWithOffsets',
    metadata: { resource_name: expect.stringMatching(/topic=mapped\/partition=1\/offset$/) },
    earliest_offset: 0,
    latest_offset: 1,
  })
  expect((await get('/topics?includeAuthorizedOperations=true')).data[0].authorized_operations).toContain('READ')
})

it('lists the default configs of a nonexistent topic without creating it', async () => {
  expect((await get('/topics/planned/default-configs')).data).toContainEqual(
    expect.objectContaining({ topic_name: 'planned', name: 'cleanup.policy', value: 'delete', is_default: true }),
  )
  expect(await statusOf('GET', '/topics/planned')).toBe(404)
})

it('alters the configs of several topics, and names those that failed', async () => {
  await kafka.client.admin.createTopic({ name: 'one-of-many' })
  const alter = (...names: string[]) => {
    const data = names.map((topic_name) => ({
      topic_name,
      configs: [{ name: 'retention.ms', value: `${names.length}` }],
    }))
    return proxy.ask(`POST ${cluster}/topics/-/configs:alter`, { body: { data } })
  }
  expect((await alter('one-of-many')).status).toBe(204)
  const { status, json } = await alter('one-of-many', 'absent')
  expect([status, json]).toMatchObject([207, { failures: [{ topic_name: 'absent', error_code: 40403 }] }])
  await soon(async () => expect((await get('/topics/one-of-many/configs/retention.ms')).value).toBe('2'))
})

it('sets, alters and resets configs of topics, brokers and the cluster', async () => {
  await kafka.client.admin.createTopic({ name: 'tuned' })
  const { broker_id } = (await get('/brokers')).data[0]
  for (const [path, name, source] of [
    ['/topics/tuned/configs', 'retention.ms', 'DYNAMIC_TOPIC_CONFIG'],
    [`/brokers/${broker_id}/configs`, 'log.retention.ms', 'DYNAMIC_BROKER_CONFIG'],
    ['/broker-configs', 'log.retention.ms', 'DYNAMIC_DEFAULT_BROKER_CONFIG'],
  ] as const) {
    const one = `${path}/${name}`
    expect(await statusOf('PUT', one, { value: '70000000' })).toBe(204)
    await soon(async () => expect(await get(one)).toMatchObject({ name, value: '70000000', source, is_default: false }))
    expect(await statusOf('POST', `${path}:alter`, { data: [{ name, value: 'soon' }] })).toBe(400)
    expect(await statusOf('POST', `${path}:alter`, { data: [{ name, value: 80000000 }] })).toBe(204)
    await soon(async () => expect((await get(one)).value).toBe('80000000'))
    expect(await statusOf('DELETE', one)).toBe(204)
    await soon(async () => expect((await get(one)).value).not.toBe('80000000'))
  }
  expect((await get('/topics/-/configs')).data).toContainEqual(
    expect.objectContaining({ topic_name: 'tuned', name: 'retention.ms' }),
  )
  expect((await get('/brokers/-/configs')).kind).toBe('KafkaBrokerConfigList')
})

it('creates, finds and deletes ACLs, and deletes none without a filter', async () => {
  const acl = {
    resource_type: 'TRANSACTIONAL_ID',
    resource_name: 'pay',
    pattern_type: 'PREFIXED',
    principal: 'User:shop',
    host: '*',
    operation: 'WRITE',
    permission: 'ALLOW',
  }
  expect(await statusOf('POST', '/acls', acl)).toBe(201)
  expect(await statusOf('POST', '/acls:batch', { data: [{ ...acl, principal: 'User:other' }] })).toBe(201)
  expect(await statusOf('DELETE', '/acls')).toBe(400)
  await soon(async () => expect((await get('/acls')).data).toHaveLength(2))
  const { data } = await get('/acls?principal=User:shop&pattern_type=MATCH&resource_name=payments')
  expect(data).toMatchObject([acl])
  expect((await proxy.ask(`DELETE ${data[0].metadata.self}`)).json).toEqual({ data })
  await soon(async () => expect((await get('/acls')).data).toMatchObject([{ principal: 'User:other' }]))
})

it('shows a group with its lag, and every link leads to its resource', { tags: 'slow' }, async () => {
  await kafka.client.admin.createTopic({ name: 'lagging', partitions: 2 })
  await kafka.client.produce(
    'lagging',
    [0, 1, 1, 1].map((partition) => ({ value: 'x', partition })),
  )
  const consumer = kafka.client.consumer({ groupId: 'a/b c', topics: ['lagging'], enableAutoCommit: false })
  await soon(async () => expect([await consumer.poll({ timeoutMs: 20 }), consumer.assigned][1]).toHaveLength(2))
  await consumer.commit([0, 1].map((partition) => ({ topic: 'lagging', partition, offset: partition })))
  const group = '/consumer-groups/a%2Fb%20c'
  expect(await get(group)).toMatchObject({
    consumer_group_id: 'a/b c',
    state: 'STABLE',
    type: 'CLASSIC',
    is_simple: false,
  })
  expect(await get(`${group}/lag-summary`)).toMatchObject({ total_lag: 3, max_lag: 2, max_lag_partition_id: 1 })
  expect(await statusOf('GET', '/consumer-groups/missing')).toBe(404)

  const kinds = new Set<string>()
  const urls = new Set([`${proxy.url}/v3/clusters`, `${cluster}${group}/lags`])
  for (const url of urls) {
    const { status, text, json } = await proxy.ask(`GET ${url}`)
    // No partition is being moved.
    expect(status, url).toBe(/\/\d+\/reassignment$/.test(url) ? 404 : 200)
    kinds.add(json.kind)
    const links = [...text.matchAll(/"(?:self|related)":"([^"]+)"/g)].map(([, link]) => link!)
    for (const link of json.kind?.endsWith('ConfigList') ? links.slice(0, 2) : links) urls.add(link)
  }
  const lists = [
    'Cluster',
    'Broker',
    'BrokerConfig',
    'Topic',
    'TopicConfig',
    'Partition',
    'Replica',
    'Consumer',
    'ConsumerGroup',
    'ConsumerAssignment',
    'ConsumerLag',
  ]
  expect([...kinds]).toEqual(expect.arrayContaining(lists.flatMap((name) => [`Kafka${name}`, `Kafka${name}List`])))
})

it('serves one cluster, also under /kafka', async () => {
  expect((await proxy.ask('GET /v3/clusters/other/topics')).status).toBe(404)
  const { metadata, data } = (await proxy.ask('GET /kafka/v3/clusters')).json
  expect([metadata.self, data[0].metadata.self]).toEqual([
    `${proxy.url}/kafka/v3/clusters`,
    cluster.replace('/v3', '/kafka/v3'),
  ])
})

it('describes each route in OpenAPI with a unique operation id', async () => {
  const { paths } = (await proxy.ask('GET /openapi.json')).json
  const ids = Object.values<object>(paths).flatMap((path) => Object.values(path).map(({ operationId }) => operationId))
  expect(new Set(ids).size).toBe(ids.length)
  const create = paths['/v3/clusters/{cluster_id}/topics'].post
  expect(create.requestBody.content['application/json'].schema.required).toEqual(['topic_name'])
  expect(create.responses[201].content['application/json'].schema.properties.partitions_count.type).toBe('integer')
  expect(paths['/topics/{topic_name}/stream'].get.parameters.map(({ name }: { name: string }) => name)).toContain(
    'snapshot',
  )
})

it('fails only the record that the broker rejects', async () => {
  await kafka.client.admin.createTopic({ name: 'prices', configs: { 'cleanup.policy': 'compact' } })
  const body = { records: [{ key: 'tea', value: 3 }, { value: 4 }, { key: 'milk', value: 5 }] }
  const headers = { 'content-type': 'application/vnd.kafka.json.v2+json' }
  const { json } = await proxy.ask('POST /topics/prices', { body, headers })
  expect(json.offsets.map(({ offset }: { offset: number | null }) => offset)).toEqual([0, null, 1])
})

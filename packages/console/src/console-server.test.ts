// @module-tag slow
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { type DiskBroker, listenerSettings, plainSettings, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { History } from '@ottla/platform/history'
import { listenLocally } from '@ottla/platform/testing'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { RegistryClient } from '@ottla/serdes'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { FirstView, SearchEvent } from './api.ts'
import { changes } from './calls/index.ts'
import type { ConsoleOptions } from './console-options.ts'
import { TestConsole } from './testing/test-console.ts'

const START_MS = Date.now() - 3600_000
const WITHIN = { timeout: 60_000 }

async function ownConsole(disk: DiskBroker, options: Partial<ConsoleOptions>): Promise<TestConsole> {
  const served = await TestConsole.start(disk, options)
  onTestFinished(() => served.running.stop())
  return served
}

const firstViewIn = (page: string): FirstView => JSON.parse(/>(.*)</.exec(page)![1]!)

describe('without sign-in', () => {
  let disk: DiskBroker
  let client: Client
  let served: TestConsole
  const valuesOf = ({ messages }: SearchEvent) => messages.map(({ value }) => value?.text)

  beforeAll(async () => {
    disk = await startDiskBroker({ settings: { 'offsets.topic.num.partitions': '1' } })
    client = await connect({ bootstrapServers: disk.bootstrap })
    await client.admin.topics.create([{ name: 'numbers', partitions: 3 }, { name: 'people' }, { name: 'imported' }])
    // Fill the partitions unevenly, to exercise the merge.
    const numberOf = (n: number) => ({
      key: `k${n % 10}`,
      value: `${n}`,
      partition: n % 7 === 0 ? 0 : n < 90 ? 1 : 2,
      timestampMs: START_MS + n,
    })
    await client.produce(
      'numbers',
      Array.from({ length: 430 }, (_, n) => numberOf(n)),
    )
    await client.produce('people', [{ value: '{"id":1,"card":"4111"}', headers: [{ key: 'Card', value: '4111' }] }])
    served = await TestConsole.start(disk, { masks: ['peo*:card'] })
  })
  afterAll(async () => {
    await served.running.stop()
    await client.close()
    await disk.stop()
  })

  it('rejects unknown host names, foreign origins and changes without the CSRF token', async () => {
    const statusOf = async (...request: Parameters<TestConsole['ask']>) => (await served.ask(...request)).status
    expect(await statusOf('/', undefined, { host: 'rebound.example' })).toBe(421)
    expect(await statusOf('/api/session', undefined, { origin: 'https://other.example' })).toBe(403)
    expect(await statusOf('/%61pi/session', undefined, { 'sec-fetch-site': 'same-site' })).toBe(403)
    expect(await statusOf('/api/delete-topic', { name: 'people' }, { 'x-csrf-token': 'guess' })).toBe(403)
    await expect(served.openSocket({}, { origin: 'https://other.example' })).rejects.toThrow('403')
    const [rejection] = await once(await served.openSocket({ token: 'guess' }), 'message')
    expect(String(rejection)).toContain('CSRF')
    const linked = await served.ask('/topics', undefined, { 'sec-fetch-site': 'cross-site' })
    expect(linked).toMatchObject({
      text: 'page',
      headers: { 'content-security-policy': expect.stringContaining("default-src 'none'") },
    })
  })

  it('puts the session and the first rows into the page as inert data, but not for another site', async () => {
    const id = '</script><!--<b>'
    await client.admin.groups.commit(id, [{ topic: 'people', partition: 0, offset: 0 }])
    await served.read('group', { id })
    // Retries, because the server omits the embedded data from the page if the broker is slow to respond.
    await vi.waitFor(async () => {
      const { text } = await served.ask(`/groups?q=${encodeURIComponent('<B>')}&page=`)
      expect(text.match(/</g)).toHaveLength(2)
      expect(firstViewIn(text)).toMatchObject({
        session: { token: served.headers['x-csrf-token'] },
        answer: { name: 'groups', data: { rows: [{ id }] } },
      })
    }, WITHIN)
    expect(Object.keys(firstViewIn((await served.ask('/groups?page=x')).text))).toEqual(['session'])
    expect((await served.ask('/groups', undefined, { 'sec-fetch-site': 'same-site' })).text).toBe('page')
  })

  it("serves a client that offers an HTTP/2 upgrade, as Java's does", async () => {
    const offer = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': '' }
    expect((await served.ask('/api/session', undefined, offer)).status).toBe(200)
    expect((await served.ask('/api/create-topic', { name: 'java', settings: {} }, offer)).status).toBe(200)
    expect((await served.ask('/api/socket', undefined, offer)).status).toBe(400)
  })

  it('rejects every change behind a public URL, unless changes are allowed', async () => {
    const publicUrl = 'https://console.example'
    const readOnly = await ownConsole(disk, { publicUrl })
    for (const name of Object.keys(changes)) {
      expect((await readOnly.ask(`/api/${name}`, {}, { host: 'console.example' })).text).toContain('read-only')
    }
    const open = await ownConsole(disk, { publicUrl, isReadOnly: false })
    expect((await open.ask('/api/create-topic', { name: 'new', settings: {} }, { origin: publicUrl })).status).toBe(200)
  })

  it('names what is wrong with an input, and creates no topic by reading', async () => {
    await expect(served.read('topics', { page: 'x' })).rejects.toThrow(/400.*page/)
    await expect(served.search({ topic: 'typo' })).rejects.toThrow('UNKNOWN_TOPIC_OR_PARTITION')
    await expect(served.read('message', { topic: 'typo', partition: '0', offset: '0' })).rejects.toThrow('404')
    await expect(served.read('message', { topic: 'numbers', partition: '0', offset: '999' })).rejects.toThrow(
      'no message at',
    )
    await expect(served.search({ topic: 'numbers', filter: '(() => { for (;;); })()' })).rejects.toThrow(
      'took more than',
    )
    expect((await client.admin.listTopics()).map(({ name }) => name)).not.toContain('typo')
  })

  const all = Array.from({ length: 430 }, (_, n) => n)
  it.each<[Record<string, string>, number[]]>([
    [{}, all.toReversed()],
    [{ from: 'oldest' }, all],
    [{ from: 'time', at: `${START_MS + 85}` }, all.slice(85)],
    [{ from: 'time', at: `${START_MS + 85}`, until: `${START_MS + 200}` }, all.slice(85, 201)],
    [{ until: `${START_MS + 120}` }, all.slice(0, 121).reverse()],
    [{ from: 'offset', at: '60', partition: '0' }, [420, 427]],
    [{ key: 'k3' }, all.filter((n) => n % 10 === 3).reverse()],
    [{ filter: 'value % 2 == 0' }, all.filter((n) => n % 2 === 0).reverse()],
    [{ from: 'oldest', text: '1' }, all.filter((n) => `${n}`.includes('1'))],
  ])('returns each match of %o once and in order, across all pages', async (query, expected) => {
    const found: unknown[] = []
    let rest: SearchEvent['rest']
    do {
      const page = await served.search({ topic: 'numbers', ...query }, rest)
      found.push(...valuesOf(page))
      rest = page.rest
    } while (rest!.length > 0)
    expect(found).toEqual(expected.map(String))
  })

  it('lets no search, filter, export, download or copy reveal a masked field', async () => {
    expect(valuesOf(await served.search({ topic: 'people' }))).toEqual(['{"id":1,"card":"****"}'])
    for (const query of [{ text: '4111' }, { filter: 'valueHex.includes("34313131") || headers.Card == "4111"' }]) {
      expect(valuesOf(await served.search({ topic: 'people', ...query }))).toEqual([])
    }
    for (const path of ['export?format=csv', 'export?format=ndjson', 'download?part=value', 'message?']) {
      const { text } = await served.ask(`/api/${path}&topic=people&partition=0&offset=0`)
      expect(text).toContain('****')
      expect(text).not.toMatch(/"4111/)
    }
    const copy = await served.ask('/api/copy-message', { topic: 'people', partition: 0, offset: 0, to: 'numbers' })
    expect(copy.status).toBe(403)
  })

  it("masks the secrets in Connect's config topic on every path, whatever the topic's name", async () => {
    const topic = 'worker-settings'
    const properties = { 'connector.class': 'JdbcSink', 'connection.password': 'hunter2', topics: 'orders' }
    const task = { 'task.class': 'JdbcSinkTask', 'connection.url': 'postgres://shop:hunter2@db/shop' }
    const unrelated = '{"properties":{"token":"visible"}}'
    await client.admin.topics.create([{ name: topic }])
    await client.produce(topic, [
      { key: 'connector-out', value: JSON.stringify({ properties }) },
      { key: 'task-out-0', value: JSON.stringify({ properties: task }) },
      { key: 'session-key', value: '{"key":"hunter2","algorithm":"HmacSHA256","creation-timestamp":1}' },
      { key: 'connector-cut', value: JSON.stringify({ properties }).slice(0, -2) },
      { key: 'task-17', value: unrelated },
    ])
    const shown = valuesOf(await served.search({ topic, from: 'oldest' }))
    expect(JSON.parse(shown[0]!)).toEqual({ properties: { ...properties, 'connection.password': '(hidden)' } })
    expect(shown.slice(3)).toEqual(['(hidden)', unrelated])
    for (const probe of [{ text: 'hunter' }, { filter: 'valueText.includes("hunter")' }]) {
      expect(valuesOf(await served.search({ topic, ...probe }))).toEqual([])
    }
    for (const path of ['export?format=csv', 'export?format=ndjson', 'download?part=value', 'message?']) {
      const { text } = await served.ask(`/api/${path}&topic=${topic}&partition=0&offset=0`)
      expect(text).toContain('(hidden)')
      expect(text).not.toContain('hunter2')
    }
    const copy = await served.ask('/api/copy-message', { topic, partition: 0, offset: 0, to: 'imported' })
    expect(copy.status).toBe(403)
  })

  it('keeps the partition of a message that is copied to its own topic', async () => {
    await client.admin.topics.create([{ name: 'accounts', partitions: 2 }])
    for (const partition of [0, 1]) {
      await client.produce('accounts', [{ key: 'ann', value: 'open', partition }])
      const copy = await served.ask('/api/copy-message', { topic: 'accounts', partition, offset: 0, to: 'accounts' })
      expect(JSON.parse(copy.text)).toMatchObject({ partition, offset: 1 })
    }
  })

  it('replays only the dead letters of the preview, and never out of a mask', async () => {
    const headers = Object.entries({ topic: 'retried', message: 'bad card 4111' }).map(([name, value]) => ({
      key: `__streams.errors.${name}`,
      value,
    }))
    await client.admin.topics.create(['retried', 'failed', 'people.dead'].map((name) => ({ name })))
    for (const topic of ['failed', 'people.dead']) await client.produce(topic, [{ value: 'first', headers }])
    const { ends, sources } = await served.read('dead-letters', { topic: 'failed' })
    expect(sources).toMatchObject([{ source: 'retried', pending: 1, lastError: 'bad card 4111' }])
    await client.produce('failed', [{ value: 'after the preview', headers }])
    const replay = (topic: string) => served.ask('/api/replay-dead-letters', { topic, ends, sources: ['retried'] })
    expect((await replay('failed')).text).toBe('{"count":1}')
    expect((await replay('people.dead')).text).toContain('masked fields that would be visible in retried')
    expect((await served.ask('/api/dead-letters?topic=people.dead')).text).not.toContain('4111')
    expect(valuesOf(await served.search({ topic: 'retried' }))).toEqual(['first'])
    expect(await served.read('has-dead-letters', { topic: 'failed' })).toEqual({ hasDeadLetters: true })
    expect(await served.read('has-dead-letters', { topic: 'retried' })).toEqual({ hasDeadLetters: false })
  })

  it('resumes a live tail at the positions that it reported', async () => {
    await client.admin.topics.create([{ name: 'tailed' }])
    await client.produce('tailed', [{ value: 'old' }])
    const query = { topic: 'tailed', from: 'live' }
    const first = await served.openSocket({ query })
    const { positions }: SearchEvent = JSON.parse(String((await once(first, 'message'))[0]))
    first.terminate()
    await client.produce('tailed', [{ value: 'missed' }])
    const rest = positions!.map(([partition, start]) => ({ partition, start, end: start }))
    const events: SearchEvent[] = []
    const second = await served.openSocket({ query, rest })
    onTestFinished(() => second.terminate())
    second.on('message', (data) => events.push(JSON.parse(String(data))))
    await expect.poll(() => events.flatMap(valuesOf), WITHIN).toEqual(['missed'])
    expect(events.flatMap((event) => event.positions)).toEqual([
      [0, 1],
      [0, 2],
    ])
  })

  it("counts a running connector's failed tasks as its own failure", async () => {
    const statusOf = (name: string, ...states: string[]) => {
      const tasks = states.map((state, id) => ({ id, state }))
      return [name, { status: { name, type: 'sink', connector: { state: 'RUNNING' }, tasks } }]
    }
    const all = [statusOf('a', 'FAILED'), statusOf('b', 'FAILED', 'RUNNING'), statusOf('c', 'RUNNING'), statusOf('d')]
    const worker = createServer((_request, response) => {
      response.writeHead(200, { 'content-type': 'application/json', connection: 'close' })
      response.end(JSON.stringify(Object.fromEntries(all)))
    })
    const port = await listenLocally(worker)
    onTestFinished(() => void worker.close())
    const own = await ownConsole(disk, { connectUrl: `http://127.0.0.1:${port}` })
    expect(await own.read('failed-connectors')).toMatchObject([{ health: 'FAILED' }, { health: 'DEGRADED' }])
  })

  it('shows up to which time of the source each table of a sync is complete', async () => {
    const states = {
      cascaded: { state: 'streaming', stale: true, complete_ms: 1000 },
      current: { state: 'streaming' },
      first: { state: 'reading' },
      lagging: { state: 'streaming' },
      merging: { state: 'streaming', complete_ms: 2000, read_ms: 4900 },
      outdated: { state: 'polled', stale: true, complete_ms: 4900, read_ms: 4900 },
      overtaken: { state: 'streaming', complete_ms: 6000, read_ms: 7000 },
    }
    const topics = Object.keys(states)
    succeeded(await client.admin.topics.create(topics.map((name) => ({ name }))))
    const value = JSON.stringify({ payload: { ts_ms: 5000, source: { ts_ms: 5000 } } })
    await client.produce('lagging', [{ value }])
    for (const topic of ['merging', 'outdated', 'overtaken'])
      await client.produce(topic, [{ value, headers: [{ key: '__ottla.read', value: 'r1.7' }] }])
    const offsets = [
      ...Object.entries(states).map(([table, state]) => ({ partition: { table }, offset: { topic: table, ...state } })),
      { partition: { progress: 'log' }, offset: { complete_ms: 9000 } },
      { partition: { list: 'skipped' }, offset: { reasons: '[["cache","it is unlogged"]]' } },
    ]
    const blocked = { code: 'TABLE_BLOCKED', subject: 'sync.shop.public.dropped', message: 'a view depends on it' }
    const worker = createServer(({ url }, response) => {
      response.writeHead(200, { 'content-type': 'application/json', connection: 'close' })
      response.end(
        JSON.stringify({
          gaps: url?.includes('-sink/') ? [blocked] : [],
          offsets: url?.includes('-source/') ? offsets : [],
        }),
      )
    })
    const port = await listenLocally(worker)
    onTestFinished(() => void worker.close())
    const own = await ownConsole(disk, { connectUrl: `http://127.0.0.1:${port}` })
    await expect
      .poll(() => own.read('sync-tables', { name: 'shop' }), WITHIN)
      .toMatchObject([
        { table: 'cascaded', state: 'behind', completeMs: 1000 },
        { table: 'current', lag: 0, completeMs: 9000 },
        { table: 'first', completeMs: null },
        { table: 'lagging', lag: 1, completeMs: 5000 },
        { table: 'merging', completeMs: 2000 },
        { table: 'outdated', completeMs: null },
        { table: 'overtaken', completeMs: null },
        { table: 'public.dropped', state: 'blocked', gaps: 1, reason: blocked.message },
        { table: 'cache', state: 'not copied', reason: 'it is unlogged' },
      ])
    succeeded(await client.admin.topics.delete(topics))
  })

  it('imports a spreadsheet in UTF-16, and nothing of a file with a wrong line', async () => {
    const send = (format: string, bytes: Buffer) =>
      served.ask('/api/import-messages', {
        topic: 'imported',
        format,
        keyColumn: 'id',
        keepPartitions: false,
        base64: bytes.toString('base64'),
      })
    expect((await send('ndjson', Buffer.from('{"id":1}\n{"id":\n'))).text).toContain('line 2')
    await send('csv', Buffer.from('\ufeffID;city\r\n7;Köln\r\n\r\n', 'utf16le'))
    expect((await served.search({ topic: 'imported' })).messages).toMatchObject([
      { key: { text: '7' }, value: { text: '{"ID":"7","city":"Köln"}' } },
    ])
  })

  it('does not count deleted messages as lag, says that they were lost, and resets by time', async () => {
    await client.admin.createTopic({ name: 'short' })
    await client.produce(
      'short',
      all.slice(0, 10).map((n) => ({ value: 'v', timestampMs: START_MS + n * 60_000 })),
    )
    await client.admin.groups.commit('late', [{ topic: 'short', partition: 0, offset: 1 }])
    succeeded(await client.admin.topics.deleteRecords([{ topic: 'short', partition: 0, offset: 6 }]))
    const group = await (await ownConsole(disk, {})).read('group', { id: 'late' })
    expect(group).toMatchObject({
      lag: 4,
      findings: [expect.stringContaining('deleted before'), expect.stringContaining('no members')],
    })
    expect(group.lagSeconds).toBeGreaterThanOrEqual(54 * 60)
    expect(group.lagSeconds).toBeLessThanOrEqual((Date.now() - START_MS) / 1000 - 6 * 60 + 1)
    const previewOf = async (to: string, value: number) =>
      (await served.read('reset-preview', { id: 'late', to, value: `${value}` }))[0]!.offset
    expect([
      await previewOf('time', START_MS + 470_000),
      await previewOf('time', Date.now()),
      await previewOf('shift', -5),
    ]).toEqual([8, 10, 6])
  })

  it('rejects a search beyond the limit, and accepts one again after a page closes', async () => {
    const tail = () =>
      served
        .openSocket({ query: { topic: 'people', from: 'live' } })
        .then(async (socket) => ({ socket, first: String((await once(socket, 'message'))[0]) }))
    const tails = await Promise.all(Array.from({ length: 33 }, tail))
    expect(tails.filter(({ first }) => first.includes('searches at once'))).toHaveLength(1)
    for (const { socket } of tails) socket.terminate()
    await expect.poll(() => served.search({ topic: 'people' }), WITHIN).toMatchObject({ isDone: true })
  })
})

describe('with sign-in', () => {
  let disk: DiskBroker
  let options: Partial<ConsoleOptions>

  beforeAll(async () => {
    const settings = {
      ...listenerSettings({ MAIN: 'SASL_PLAINTEXT' }),
      ...plainSettings('MAIN', ['admin', 'reader', 'lister']),
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
    }
    disk = await startDiskBroker({ settings })
    const kafka = { bootstrapServers: disk.bootstrap, securityProtocol: 'SASL_PLAINTEXT' } as const
    const recorder = { ...kafka, sasl: { mechanism: 'PLAIN', username: 'admin', password: 'admin-secret' } } as const
    // The console calls Connect only for a user with cluster permissions.
    options = { kafka, signIn: { mechanisms: ['PLAIN'], recorder }, connectUrl: `http://${disk.bootstrap}` }
    await using admin = await connect(recorder)
    await admin.admin.topics.create([{ name: 'news' }, { name: 'salaries' }])
    await admin.produce('salaries', [{ value: 'secret' }])
    await admin.admin.groups.commit('private', [{ topic: 'news', partition: 0, offset: 0 }])
    const rule = {
      principal: 'User:reader',
      resourceType: 'topic',
      resourceName: 'news',
      operation: 'read',
      permission: 'allow',
    } as const
    const listing = {
      ...rule,
      principal: 'User:lister',
      resourceType: 'cluster',
      resourceName: 'kafka-cluster',
      operation: 'describe',
    } as const
    succeeded(await admin.admin.acls.create([rule, { ...rule, principal: 'User:lister', operation: 'write' }, listing]))
  })
  afterAll(() => disk.stop())

  it('shows an anonymous visitor nothing, and a user nothing that only the recorder may see', async () => {
    const served = await ownConsole(disk, options)
    await expect(served.read('topics')).rejects.toThrow('401')
    await expect(served.openSocket({})).rejects.toThrow('401')
    expect((await served.ask('/topics')).text).not.toMatch(/token|news/)
    await served.signIn('admin', 'admin-secret')
    await expect
      .poll(async () => (await served.read('chart', { of: 'topic', name: 'salaries', seconds: '60' })).times, WITHIN)
      .not.toEqual([])

    await served.signIn('reader', 'reader-secret')
    expect((await served.read('topics')).rows.map(({ name }) => name)).toEqual(['news'])
    expect(firstViewIn((await served.ask('/topics')).text).answer?.data).toMatchObject({ rows: [{ name: 'news' }] })
    expect(await served.read('find', { q: 'sal' })).toEqual({ topics: [], groups: [] })
    expect((await served.read('chart', { of: 'topic', name: 'salaries', seconds: '60' })).times).toEqual([])
    expect((await served.read('chart', { of: 'topics', seconds: '60' })).second.filter(Boolean)).toEqual([])
    await expect(served.search({ topic: 'salaries' })).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
    await expect(served.read('connectors')).rejects.toThrow('needs the permission describe-configs')
    expect((await served.ask('/api/delete-topic', { name: 'news' })).status).toBe(403)
    expect((await served.read('audit')).rows).toMatchObject([
      {
        user: 'reader',
        action: 'delete-topic',
        details: '{"name":"news"}',
        outcome: expect.stringContaining('failed'),
      },
      { user: 'reader', action: 'sign-in', outcome: 'done' },
    ])
  })

  it("reports a user's permissions, and lets a writer neither delete schemas nor change their compatibility", async () => {
    const served = await ownConsole(disk, options)
    const permissions = async (on: string, name = '') =>
      (await served.read('permissions', name ? { on, name } : { on })).operations
    await served.signIn('lister', 'lister-secret')
    expect(await permissions('cluster')).toEqual(['describe'])
    expect(await permissions('topic', 'news')).toEqual(['write', 'describe'])
    expect(await permissions('any-topic')).toEqual(['write', 'describe'])
    for (const on of ['topic', 'new-topic', 'group']) expect(await permissions(on, 'private')).toEqual([])
    expect(await served.read('failed-connectors')).toEqual([])
    for (const change of ['delete-schema', 'set-compatibility']) {
      const { text } = await served.ask(`/api/${change}`, { subject: 'news-value', level: 'NONE' })
      expect(text).toContain('or alter-configs on news')
    }
    await served.signIn('admin', 'admin-secret')
    expect(await permissions('new-topic', 'private')).toEqual(['create'])
    await expect.poll(() => permissions('group', 'private'), WITHIN).toContain('delete')
  })

  it('keeps the sessions and restrictions of its clusters apart, and serves them while one is unreachable', async () => {
    const { kafka, signIn } = options as ConsoleOptions
    const otherClusters = [
      { clusterName: 'locked', kafka, signIn },
      { clusterName: 'shared', kafka: signIn!.recorder!, isReadOnly: true },
      { clusterName: 'gone', kafka: { ...kafka, sasl: { mechanism: 'PLAIN', username: 'admin', password: 'wrong' } } },
    ] as const
    const served = await ownConsole(disk, { ...options, otherClusters })
    await served.signIn('admin', 'admin-secret')
    const statusOf = async (...request: Parameters<TestConsole['ask']>) => (await served.ask(...request)).status
    expect(await statusOf('/api/topics')).toBe(200)
    expect(await statusOf('/clusters/locked/api/topics')).toBe(401)
    expect(await statusOf('/clusters/gone/api/topics')).toBe(503)
    expect(await statusOf('/clusters/other/topics')).toBe(404)
    await expect.poll(() => statusOf('/clusters/shared/api/topics'), WITHIN).toBe(200)
    expect(await statusOf('/clusters/shared/api/topics', undefined, { origin: 'https://other.example' })).toBe(403)
    const { session } = firstViewIn((await served.ask('/clusters/shared/')).text)
    expect(session.clusters.map(({ name }) => name)).toEqual(['default', 'locked', 'shared', 'gone'])
    const deletion = await served.ask('/clusters/shared/api/delete-topic', {}, { 'x-csrf-token': session.token! })
    expect(deletion.text).toContain('read-only')
  })

  it('lets only a user who may write a topic register its schemas', async () => {
    const served = await ownConsole(disk, options)
    const register = async (subject: string) =>
      (await served.ask('/api/register-schema', { subject, schemaType: 'AVRO', schema: '"int"' })).text
    await served.signIn('reader', 'reader-secret')
    expect(await register('news-value')).toContain('alter-configs on the cluster, or write on news')
    await served.signIn('lister', 'lister-secret')
    for (const subject of ['salaries-value', 'news']) expect(await register(subject)).toContain('needs the permission')
    // This user has the permission, so the call fails only later, because no schema registry is configured.
    expect(await register('news-value')).toContain('without a schema registry')
  })

  it('shows the recorded lag of a group only to a user who may see its offsets', async () => {
    const historyFile = join(disk.broker.logDirectories[0]!, 'history')
    const history = new History(disk.platform.clock)
    const now = Math.floor(Date.now() / 1000)
    for (const at of [now - 20, now - 10]) await history.add(disk.broker.clusterId, at, [['group:private', 777, 0]])
    writeFileSync(historyFile, await history.toBytes())
    const served = await ownConsole(disk, { ...options, historyFile })
    const lags = async () => (await served.read('chart', { of: 'group', name: 'private', seconds: '3600' })).first
    await served.signIn('admin', 'admin-secret')
    await expect.poll(lags, WITHIN).toContain(777)
    await served.signIn('lister', 'lister-secret')
    expect((await served.read('groups')).rows).toMatchObject([{ id: 'private' }])
    expect(await lags()).not.toContain(777)
  })

  it('ends a session and its sockets at sign-out, and the oldest of a user at the sixth sign-in', async () => {
    const served = await ownConsole(disk, options)
    await served.signIn('reader', 'reader-secret')
    const oldest = served.headers
    for (let count = 0; count < 5; count++) await served.signIn('reader', 'reader-secret')
    expect((await served.ask('/api/topics', undefined, oldest)).status).toBe(401)
    const closed = once(await served.openSocket({}), 'close')
    await served.ask('/api/sign-out', {})
    await closed
    await expect(served.read('topics')).rejects.toThrow('401')
  })

  it('shows a user only the schemas of topics that they may describe', async () => {
    const client = await connect(options.signIn!.recorder!)
    const registry = await SchemaRegistryServer.start({
      ...disk.platform,
      client,
      listeners: [{ host: '127.0.0.1', port: 0 }],
    })
    onTestFinished(async () => {
      await registry.stop()
      await client.close()
    })
    const openRegistry = () => new RegistryClient({ urls: `http://127.0.0.1:${registry.listeners[0]!.port}` })
    const served = await ownConsole(disk, { ...options, openRegistry })
    const listed = async () => (await served.read('subjects')).rows.map(({ subject }) => subject)
    const register = (subject: string, references: object[] = []) =>
      served.ask('/api/register-schema', { subject, schemaType: 'AVRO', schema: '"string"', references })
    await served.signIn('admin', 'admin-secret')
    const subjects = [':.west:news-value', 'news-value', 'planned-value', 'salaries-value', 'shop.Order']
    for (const subject of subjects) await register(subject)
    expect(await listed()).toEqual(expect.arrayContaining(subjects.slice(1)))

    await served.signIn('lister', 'lister-secret')
    expect(await listed()).toEqual(['news-value'])
    expect((await served.read('subject', { name: 'news-value' })).shown.schema).toBe('"string"')
    for (const name of subjects.filter((subject) => subject !== 'news-value')) {
      await expect(served.read('subject', { name })).rejects.toThrow('403')
    }
    expect((await register('news-key', [{ name: 'Pay', subject: 'salaries-value', version: 1 }])).status).toBe(403)
  })
})

it('shows lag from before the console started, and when a setting was last changed', async () => {
  const disk = await startDiskBroker({
    settings: { 'offsets.topic.num.partitions': '1', 'metrics.measure.interval.ms': '100' },
  })
  onTestFinished(() => disk.stop())
  const client = await connect({ bootstrapServers: disk.bootstrap })
  onTestFinished(() => client.close())
  const { groups } = client.admin
  await client.admin.createTopic({ name: 'night', configs: { 'retention.ms': '777000' } })
  await client.produce('night', Array(9).fill({ value: 'x' }))
  for (const offset of [0, 9]) {
    await groups.commit('late', [{ topic: 'night', partition: 0, offset }])
    await expect
      .poll(async () => (await groups.lagHistory(['late'])).charts[0]!.records.at(-1), WITHIN)
      .toBe(9 - offset)
  }
  const served = await ownConsole(disk, {})
  const queries: Record<string, string>[] = [{ of: 'group', name: 'late' }, { of: 'groups' }]
  for (const query of queries) {
    // Polls, because the console waits at most one second for the broker's lag history.
    await expect
      .poll(async () => (await served.read('chart', { ...query, seconds: '3600' })).first, WITHIN)
      .toContain(9)
  }
  await expect
    .poll(async () => (await served.read('groups')).rows, WITHIN)
    .toMatchObject([{ lag: 0, trend: expect.arrayContaining([9]) }])
  await expect
    .poll(async () => (await served.read('settings', { type: 'topic', name: 'night' })).rows, WITHIN)
    .toContainEqual(
      expect.objectContaining({ name: 'retention.ms', since: { timeMs: expect.any(Number), isExact: true } }),
    )
})

// @module-tag browser
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, connect } from '@ottla/client'
import {
  produceApi,
  streamsGroupHeartbeatApi,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import {
  apacheKafka,
  BrokerProcess,
  ConsoleProcess,
  freePort,
  ottla,
  ottlaNode,
  RegistryProcess,
  ThreeNodes,
} from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { inspectView } from './accessibility.ts'
import { launchWithConsole, postJson } from './broker-with-console.ts'
import {
  dialog,
  done,
  expectRows,
  follow,
  hasBrowser,
  page,
  press,
  rows,
  sees,
  submit,
  textOf,
  useBrowser,
  WITHIN,
} from './browser-steps.ts'
import { startIdentityProvider } from './identity-provider.ts'

const HOUR_MS = 3600_000
/** If set, the operator tests run against this Apache Kafka version. */
const kafkaVersion = process.env.OTTLA_CONSOLE_TEST_KAFKA

const testOnOttla = test.skipIf(kafkaVersion)

let folder: string

describe.skipIf(!hasBrowser)('the console in a browser', () => {
  useBrowser()
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-console-'))
  })
  afterAll(() => rmSync(folder, { recursive: true }))

  test('runs SQL, shows exact live results, and honours read-only mode and masks', async () => {
    const { broker, urlOf } = await launchWithConsole(['sql'])
    onTestFinished(() => broker.dispose())
    const run = async (text: string) => {
      await page.getByLabel('SQL statements').fill(text)
      await press('Run')
    }
    const insert = (id: string) => `INSERT INTO orders VALUES (${id}, 12345678901234567.80, '<img src=x>');`
    await page.goto(`${urlOf('console')}/sql`)
    await run(`CREATE STREAM orders (id BIGINT KEY, total DECIMAL(19, 2), note STRING)
      WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE STREAM large AS SELECT * FROM orders WHERE total > 100; ${insert('9007199254740993')}`)
    await sees('Created query with ID')

    await run('SELECT id,\n  totl FROM orders EMIT CHANGES;')
    await sees('Line 2, column 3')
    expect(await textOf('mark')).toBe('totl')

    await run('SELECT * FROM large EMIT CHANGES')
    await expectRows('9007199254740993\t12345678901234567.80\t<img src=x>')
    await postJson(`${urlOf('sql')}/ksql`, { ksql: insert('7') })
    await expectRows('7\t', '9007199254740993')
    await press('Stop')
    await sees('Stopped · 2 rows')
    await run("PRINT 'orders' FROM BEGINNING LIMIT 1;")
    await sees(/rowtime.*img src/)

    await follow('Streams and tables')
    await expectRows('TOTAL DECIMAL(19, 2)', 'ORDERS')
    await follow('Queries')
    await expectRows('Persistent\t')
    await page.getByRole('link', { name: /^CSAS_LARGE/ }).click()
    await expect.poll(() => textOf('[aria-label=Plan] pre'), WITHIN).toMatch(/ORDERS/i)
    expect(await inspectView(page, 'sql query')).toEqual([])
    await follow('Audit')
    await sees('VALUES (?, ?, ?)')

    const openWith = async (...flags: string[]) => {
      const served = await ConsoleProcess.start(broker.bootstrap, '--sql', urlOf('sql'), ...flags)
      onTestFinished(() => served.stop())
      await page.goto(`${served.url}/sql`)
    }
    await openWith('--read-only')
    await run('SHOW STREAMS;')
    await expectRows('LARGE', 'ORDERS')
    await run('SHOW STREAMS; DROP STREAM large;')
    await sees('This console is read-only')
    await run('SELECT id FROM orders;')
    await expectRows('9007199254740993', '7')
    await openWith('--mask', 'note')
    await run('SELECT note AS other FROM orders;')
    await sees('SQL is disabled because this console masks fields')
  })

  describe('an operator', () => {
    let cluster: Awaited<ReturnType<typeof launchWithConsole>>
    let client: Client
    const others: (() => Promise<void>)[] = []
    const open = (path: string) => page.goto(cluster.urlOf('console') + path)
    const create = async (name: string, partitions = 1, configs = {}) => {
      await client.admin.createTopic({ name, partitions, configs })
      await client.retrying(() => client.topic(name, { fresh: true }))
    }

    async function launchBesideKafka(version: string, settings: Record<string, string>): Promise<typeof cluster> {
      const broker = await BrokerProcess.launch(await apacheKafka(version), { settings, readyWithinMs: 200_000 })
      const registry = new RegistryProcess(broker.bootstrap, await freePort())
      await registry.start()
      const served = await ConsoleProcess.start(broker.bootstrap, '--registry', registry.url)
      others.push(
        () => served.stop(),
        () => registry.kill(),
      )
      return { broker, urlOf: (name) => (name === 'console' ? served.url : registry.url), ready: async () => {} }
    }

    beforeAll(async () => {
      const settings = {
        'transaction.partition.verification.enable': 'false',
        'transaction.state.log.num.partitions': '1',
        'offsets.topic.num.partitions': '2',
        'group.initial.rebalance.delay.ms': '0',
      }
      cluster = await (kafkaVersion
        ? launchBesideKafka(kafkaVersion, settings)
        : launchWithConsole(['schema-registry', 'connect'], settings))
      client = await connect({ bootstrapServers: cluster.broker.bootstrap })
      await create('orders', 3)
      const timestampMs = Date.now() - 2 * HOUR_MS
      const orderOf = (id: number) => ({
        key: `customer-${id}`,
        value: `{"id":${id},"serial":9007199254740993,"total":${id === 417 ? -5 : 20}}`,
        headers: [{ key: 'source', value: 'web' }],
        partition: id % 3,
        timestampMs: timestampMs + id,
      })
      await client.produce(
        'orders',
        Array.from({ length: 900 }, (_, id) => orderOf(id)),
      )
    })
    afterAll(async () => {
      await client?.close()
      for (const stop of others) await stop()
      await cluster?.broker.dispose()
    })

    test('finds a message using only the keyboard, and reopens it from its link', async () => {
      await open('/')
      await sees('Busiest topics')
      await page.keyboard.press('Control+k')
      await dialog().waitFor()
      await dialog().getByRole('textbox').fill('orde')
      // The topic appears no later than the console's next metadata refresh.
      await dialog().getByText('orders').waitFor()
      await page.keyboard.press('Enter')
      await sees('customer-899')
      await page.keyboard.press('/')
      await page.keyboard.press('Tab')
      await page.keyboard.type('value.total < 0\n')
      await expectRows('customer-417')
      await sees('900 of 900 read')
      for (const key of ['Escape', 'j', 'Enter']) await page.keyboard.press(key)
      await sees('Partition 0, offset 139')
      await page.reload()
      await expect.poll(() => textOf('.detail'), WITHIN).toMatch(/"serial": 9007199254740993,[\s\S]*source\s+web/)
      await expectRows('customer-417')
    })

    test('pages back, sees an error for an invalid filter, and follows new messages live', async () => {
      await open('/topic?name=orders')
      await press('Show more')
      await sees('customer-800')
      expect(await rows()).toHaveLength(100)
      await open('/topic?name=orders&filter=value.total >')
      await sees('The filter is not a valid JavaScript expression')
      await create('events')
      await open('/topic?name=events&from=live&text=WANTED')
      const send = () => client.produce('events', [{ value: 'other' }, { value: 'wanted' }])
      await vi.waitFor(async () => {
        await send()
        expect(await rows()).not.toEqual([])
      }, WITHIN)
      expect((await rows()).filter((row) => !row.includes('wanted'))).toEqual([])
    })

    test('sees why a group lags, and resets it after a preview', async () => {
      const offsets = [300, 100, 300].map((offset, partition) => ({ topic: 'orders', partition, offset }))
      await client.admin.groups.commit('billing', offsets)
      await open('/groups')
      await follow('billing')
      await sees('The group has no members. Its lag grows')
      await expect.poll(() => textOf('.stats'), WITHIN).toMatch(/Lag\s+200 messages\s+Behind\s+(2 h|1 h 59 min)/)
      await page.locator('canvas').nth(1).waitFor()
      await press('Reset offsets')
      await sees('will read 700 messages again, and skip 0')
      await dialog().getByLabel('Reset to').selectOption('offset')
      await dialog().locator('[name=number]').fill('250')
      await sees('will read 100 messages again, and skip 150')
      expect(await client.admin.groups.committed('billing')).toEqual(
        expect.arrayContaining(offsets.map((one) => expect.objectContaining(one))),
      )
      await dialog().locator('[type=submit]').click()
      await sees('Reset the offsets of 3 partitions')
      expect((await client.admin.groups.committed('billing')).map(({ offset }) => offset)).toEqual([250, 250, 250])
      await follow('Audit')
      await expectRows('reset-offsets')
    })

    test('sees HTML, scripts, huge values and right-to-left names as plain text', async () => {
      const html = '<img src=x onerror=alert(1)><script>alert(2)</script>'
      await create('strange', 1, { 'max.message.bytes': '60000000' })
      const values = [
        html,
        `{"${html}":"\u202eשלום"}`,
        'x'.repeat(10_000_000),
        Buffer.alloc(50_000_000, 1),
        '['.repeat(20_000),
        null,
      ]
      const producer = client.producer({ maxRequestSize: 60_000_000, bufferMemory: 120_000_000 })
      for (const value of values) await producer.send('strange', { key: html, value, headers: { [html]: html } })
      await producer.close()
      await open('/topic?name=strange')
      await expectRows('tombstone', '[[[[', '50 MB', '10 MB', '\u202eשלום', html)
      await follow('2')
      await sees('text · 10 MB · only the beginning is shown')
      await follow('1')
      await sees('json ·')
      expect(await textOf('.detail')).toContain(`"${html}": "\u202eשלום"`)
      for (const id of [html, '../..', '\u202eبيان']) {
        await client.admin.groups.commit(id, [{ topic: 'strange', partition: 0, offset: 5 }])
        await open('/topic?name=strange&tab=groups')
        await page.locator('td a', { hasText: id }).click()
        await sees('The group has no members.')
        expect(await page.locator('h1').textContent()).toBe(id)
      }
      expect(await page.locator('body img, body script').count()).toBe(0)
    })

    test('creates a topic, writes, compares, copies, exports and imports messages, and deletes the topic', async () => {
      await open('/topics')
      await done('Create topic', { name: 'drafts', settings: 'retention.ms=86400000' })
      await submit('Write message', { key: 'a', value: '{"total":', valueFormat: 'json' })
      await sees('The value is not valid JSON')
      await press('Cancel')
      await done('Write message', { key: 'a', value: '{"total":1,"paid":true}', headers: 'by=hand' })
      await follow('0')
      await press('Mark to compare')
      await done('Edit and write', { value: '{"total":2,"paid":true}' })
      await done('Copy to topic')
      await expectRows('"total":1', '"total":2', '"total":1')
      const [download] = await Promise.all([page.waitForEvent('download'), follow('Export CSV')])
      const file = join(folder, download.suggestedFilename())
      await download.saveAs(file)
      expect(readFileSync(file, 'utf8').trim().split('\n')).toHaveLength(4)
      await done('Import', { file })
      await sees('Imported 3 messages')
      await follow('4')
      await follow('Compare with marked')
      await page.locator('ins').waitFor()
      expect(await page.locator('del, ins').allInnerTexts()).toEqual(['−   "total": 1,', '+   "total": 2,'])
      await open('/topic?name=drafts&tab=settings&q=retention.ms')
      await sees('1 d')
      await press('Delete topic')
      await dialog().getByLabel('Type its name').fill('drafts')
      await dialog().locator('[type=submit]').click()
      await page.waitForURL('**/topics')
      await expect
        .poll(async () => (await client.admin.listTopics()).map(({ name }) => name), WITHIN)
        .not.toContain('drafts')
    })

    test('writes and reads with schemas, and sees the diff between versions', async () => {
      const fields = [{ name: 'id', type: 'int' }]
      const avro = (more: object[]) => ({
        schema: JSON.stringify({ type: 'record', name: 'A', fields: [...fields, ...more] }),
      })
      const schemas = {
        avro: avro([]),
        protobuf: { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message A { int32 id = 1; }' },
        json: { schemaType: 'JSON', schema: '{"type":"object"}' },
      }
      const register = (topic: string, schema: object) =>
        postJson(`${cluster.urlOf('schema-registry')}/subjects/${topic}-value/versions`, schema)
      for (const [topic, schema] of Object.entries(schemas)) {
        await Promise.all([create(topic), register(topic, schema)])
        await open(`/topic?name=${topic}&filter=value.id === 7`)
        await done('Write message', { value: '{"id":7}' })
        await expectRows('{"id":7}')
        for await (const { value } of client.read({ topic, partition: 0, from: 0, until: 1 })) expect(value![0]).toBe(0)
      }
      await open('/topic?name=avro')
      await press('Write message')
      await press('Insert a sample value')
      await dialog().locator('[type=submit]').click()
      await expectRows('{"id":0}', '{"id":7}')
      await follow('Schemas')
      await follow('avro-value')
      await done('New version', avro([{ name: 'coupon', type: 'string', default: '' }]))
      await expect.poll(() => textOf('ins'), WITHIN).toContain('"coupon"')
    })

    test('reads Protobuf that has no schema id, and follows a subject to its topic', async () => {
      await create('readings')
      await client.produce('readings', [{ value: Buffer.of(8, 21) }])
      await open('/schemas')
      await press('Register schema')
      await dialog().getByLabel('Format').selectOption('PROTOBUF')
      await dialog().getByLabel('Subject').fill('readings-value')
      await dialog().locator('[name=schema]').fill('syntax = "proto3"; message Reading { int32 celsius = 1; }')
      await dialog().locator('[type=submit]').click()
      await page.locator('pre .name', { hasText: 'message' }).waitFor()
      await follow('readings')
      await page.getByLabel('Value type').selectOption('protobuf')
      await page.getByLabel('Value subject').fill('readings-value')
      await press('Search')
      await expectRows('{"celsius":21}')
      await page.getByLabel('Value type').selectOption('')
      await expectRows('0x0815')

      const choose = (name: string, text: string) =>
        page.getByLabel('Value files').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })
      await page.getByLabel('Value type').selectOption('protobuf')
      await choose(
        'heat.proto',
        `// It's "hot".\nimport "a/unit.proto"; /* ° */ message Heat { optional Unit unit = 1; }`,
      )
      await sees(/heat.proto imports a.unit.proto; choose that file too/)
      await choose('unit.proto', 'option go_package = "a//b"; enum Unit { KELVIN = 21; }')
      await expectRows('{"unit":"KELVIN"}')
      await page.reload()
      await follow('0')
      await page.locator('pre', { hasText: 'KELVIN' }).waitFor()
    })

    test('sees a binary key as a number, and keeps the key and line endings when editing a message', async () => {
      await create('letters')
      const key = Buffer.from('0020000000000001', 'hex')
      await client.produce('letters', [{ key, value: 'Dear customer,\r\nyour order\r\n' }])
      await open('/topic?name=letters')
      const typed = page.getByLabel('Key', { exact: true })
      await typed.fill('9007199254740993')
      await page.getByLabel('Control records').check()
      await page.getByLabel('Key type').selectOption('long')
      await expectRows('9007199254740993')
      expect(await typed.inputValue()).toBe('9007199254740993')
      await follow('0')
      await done('Edit and write', { value: 'Dear customer,\nyour refund\n' })
      const written = []
      for await (const record of client.read({ topic: 'letters', partition: 0, from: 1, until: 2 })) {
        written.push([Buffer.from(record.key!), Buffer.from(record.value!).toString()])
      }
      expect(written).toEqual([[key, 'Dear customer,\r\nyour refund\r\n']])
    })

    test('aborts a hanging transaction, and sees its marker', async () => {
      await create('payments')
      const batch = new RecordBatchBuilder({
        producerId: 4711,
        producerEpoch: 0,
        baseSequence: 0,
        isTransactional: true,
      })
      batch.append(Date.now() - HOUR_MS, null, Buffer.from('half done'))
      const topicData = [{ name: 'payments', partitionData: [{ index: 0, records: batch.buildSync() }] }]
      await client.admin.offsets('payments', 0)
      await client.send(
        produceApi,
        { transactionalId: 'gone', acks: -1, timeoutMs: 60_000, topicData },
        { versionMax: 11 },
      )
      await open('/transactions')
      await sees('4711')
      await done('Abort')
      await sees('No partition is held back')
      await open('/topic?name=payments&control=true')
      await expectRows('ABORT marker', 'half done')
      await page.getByLabel('Committed only').check()
      await expectRows('ABORT marker')
      await follow('Producers')
      await expectRows('4711')
    })

    test('sees the topology of a streams group', async () => {
      const subtopologies = [
        { subtopologyId: '0', sourceTopics: ['orders'], repartitionSinkTopics: ['totals-by-customer-repartition'] },
        {
          subtopologyId: '1',
          repartitionSourceTopics: [{ name: 'totals-by-customer-repartition' }],
          stateChangelogTopics: [{ name: 'totals-sums-changelog' }],
        },
      ]
      const member = { groupId: 'totals', memberId: 'm', processId: 'p', rebalanceTimeoutMs: 60_000 }
      const joining = { ...member, activeTasks: [], standbyTasks: [], warmupTasks: [], topology: { subtopologies } }
      await expect.poll(async () => (await client.send(streamsGroupHeartbeatApi, joining)).errorCode, WITHIN).toBe(0)
      const nodes = [
        {
          name: 'KSTREAM-SOURCE-0000000000',
          nodeType: 1,
          sourceTopics: ['orders'],
          successors: ['<b>sum</b>', 'unknown'],
        },
        {
          name: '<b>sum</b>',
          nodeType: 2,
          stores: ['sums'],
          successors: ['write', 'KSTREAM-WINDOWED-MAPVALUES-0000000007'],
        },
        { name: 'KSTREAM-WINDOWED-MAPVALUES-0000000007', nodeType: 3, sinkTopic: 'large-orders' },
        { name: 'write', nodeType: 3, sinkTopic: 'totals-by-customer-repartition' },
      ]
      const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }] }
      // Apache Kafka stores descriptions only with a plug-in.
      const pushed = await client.send(streamsGroupTopologyDescriptionUpdateApi, { ...member, topologyDescription })
      await open('/group?id=totals&tab=topology')
      await page.locator('.topology').first().waitFor()
      expect(await inspectView(page, 'topology')).toEqual([])
      const boxes = await page.locator('.topology g > title').allTextContents()
      if (pushed.errorCode !== 35) expect(boxes.splice(3, 1)).toEqual(['large-orders'])
      const overflowing = `[...document.querySelectorAll('.topology text')]
        .filter((text) => text.getBBox().width > text.parentNode.querySelector('rect').getBBox().width - 10).length`
      expect(await page.evaluate(overflowing)).toBe(0)
      expect(boxes.splice(5)).toEqual(pushed.errorCode === 35 ? [] : nodes.map(({ name }) => name))
      expect(boxes.sort()).toEqual([
        'Subtopology 0',
        'Subtopology 1',
        'orders',
        'totals-by-customer-repartition',
        'totals-sums-changelog',
      ])
    })

    testOnOttla('creates a connector, sees why it fails, and fixes it without seeing its secrets', async () => {
      const config = {
        'connector.class': 'FileStreamSink',
        topics: 'orders',
        file: join(folder, 'none/out'),
        'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
        'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
        'db.password': 'hunter2',
      }
      const askConnect = async (path: string) => (await fetch(`${cluster.urlOf('connect')}/connectors${path}`)).json()
      await expect.poll(() => askConnect(''), WITHIN).toEqual([])
      await open('/connectors')
      await done('Create connector', { settings: JSON.stringify({ name: 'to file', config }) })
      await follow('Connectors')
      await sees('1 failed')
      await follow('to file')
      await page.getByRole('region', { name: 'Error of task 0' }).getByText('none/out').waitFor()
      expect(await textOf('main')).toMatch(/db.password\s+\(hidden\)/)
      mkdirSync(join(folder, 'none'))
      await done('Restart task')
      await expect.poll(() => existsSync(config.file), WITHIN).toBe(true)
      const mended = { ...config, name: 'to file', file: join(folder, 'other') }
      await done('Change settings', { settings: JSON.stringify({ ...mended, 'db.password': '(hidden)' }) })
      await expect.poll(() => existsSync(mended.file), WITHIN).toBe(true)
      expect(await askConnect('/to%20file/config')).toEqual(mended)
      await done('Pause')
      await sees('Paused')
      await follow('Connectors')
      await press('Select')
      await page.getByLabel('Select to file').check()
      await done('Resume')
      await expectRows('Running')
      await follow('to file')
      await done('Delete')
      await sees('There are no connectors yet.')
      await follow('Audit')
      await sees('"name":"to file","action":"delete"')
      expect((await textOf('main')) + cluster.broker.output).not.toContain('hunter2')
    })

    test("sees a list's rows without any request beyond the page itself", async () => {
      await open('/topic?name=orders')
      await sees('customer-899')
      await page.route('**/{api,assets}/**', (route) => route.abort())
      onTestFinished(() => page.unrouteAll())
      await open('/topics?q=orders')
      await expectRows('orders')
    })

    test('sets a quota, and sees every page fit a phone screen', async () => {
      await open('/access?tab=quotas')
      await done('Set quota', { name: 'batch', value: '2000000' })
      await expectRows('2 MB/s')
      await page.setViewportSize({ width: 380, height: 700 })
      onTestFinished(() => page.setViewportSize({ width: 1280, height: 720 }))
      for (const path of ['/', '/topics', '/topic?name=orders&open=0:1', '/groups', '/brokers', '/broker?id=1']) {
        await open(path)
        await page.locator('tbody').first().waitFor()
        expect([path, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([path, 380])
      }
    })

    testOnOttla('keeps chart history across a restart, and the open page reconnects', { tags: 'long' }, async () => {
      await open('/')
      await sees('Busiest topics')
      const timesOf = async () => {
        const chart = await fetch(`${cluster.urlOf('console')}/api/chart?of=topics&seconds=86400`)
        return ((await chart.json()) as { times: number[] }).times
      }
      await expect.poll(async () => (await timesOf()).length, WITHIN).toBeGreaterThan(2)
      const lastBefore = (await timesOf()).at(-1)!
      await cluster.broker.stop()
      await sees('The console does not answer. This page shows the state of')
      await cluster.broker.start()
      await cluster.ready()
      expect((await timesOf())[0]).toBeLessThan(lastBefore)
      await page.getByRole('button', { name: 'Live' }).waitFor()
    })
  })

  testOnOttla(
    'shows a stopped broker, its partitions, and a reassignment to another broker',
    { tags: 'long' },
    async () => {
      const nodes = await ThreeNodes.launch({ programOf: (node) => ottlaNode(node), settings: {} })
      onTestFinished(() => nodes.dispose())
      const served = await ConsoleProcess.start(nodes.bootstrap)
      onTestFinished(() => served.stop())
      await page.goto(served.url)
      await expect.poll(() => textOf('.stats'), WITHIN).toMatch(/Brokers\s+3 up/)
      await follow('Topics')
      await done('Create topic', { name: 'copies', partitions: '1', replicas: '3' })
      await follow('Overview')
      await nodes.node(3).stop()
      await sees('Broker 3 is down.')
      await sees('1 partition is under-replicated.')
      await follow('Show partitions')
      await expectRows('3 out of sync')
      await press('Move')
      await dialog().getByLabel('Brokers').fill('1, 2')
      await sees('1 partition will change')
      await dialog().locator('[type=submit]').click()
      await sees('All replicas are in sync.')
    },
  )

  testOnOttla("signs users in by password and by OIDC, and applies each user's permissions", async () => {
    const provider = await startIdentityProvider('auditor')
    onTestFinished(provider.stop)
    const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="a"'
    const broker = await BrokerProcess.launch(ottla(), {
      settings: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512,OAUTHBEARER',
        'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'listener.name.plaintext.plain.sasl.jaas.config': `${plain} user_admin="a";`,
        'sasl.oauthbearer.jwks.endpoint.url': `${provider.url}/keys`,
        'org.apache.kafka.sasl.oauthbearer.allowed.urls': `${provider.url}/keys`,
        'sasl.oauthbearer.expected.issuer': provider.url,
        'sasl.oauthbearer.expected.audience': 'kafka',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin;User:ANONYMOUS',
      },
    })
    onTestFinished(() => broker.dispose())
    const settings = join(folder, 'client.properties')
    writeFileSync(settings, 'security.protocol=SASL_PLAINTEXT\n')
    const oidc = ['--oidc-issuer', provider.url, '--oidc-client-id', 'console']
    const served = await ConsoleProcess.start(broker.bootstrap, '--command-config', settings, ...oidc)
    onTestFinished(() => served.stop())
    const signIn = async (user: string, password: string) => {
      await page.getByLabel('User').fill(user)
      await page.getByLabel('Password').fill(password)
      await press('Sign in')
    }

    await page.goto(`${served.url}/topics`)
    await signIn('admin', 'wrong')
    await sees('The cluster rejected this name and password')
    expect(await inspectView(page, 'sign-in')).toEqual([])
    await signIn('admin', 'a')
    for (const name of ['salaries', 'news']) {
      await follow('Topics')
      await done('Create topic', { name })
    }
    await follow('Access')
    await done('Create ACL', { principal: 'User:auditor', resourceName: 'news' })
    await expectRows('User:auditor')
    expect(await inspectView(page, 'acls')).toEqual([])
    await follow('Users')
    await done('Set password', { user: 'intern', password: 'very secret' })
    await expectRows('intern')
    await follow('Topics')
    await press('Sign out admin')

    await follow('Sign in with your identity provider')
    await follow('Continue')
    await expectRows('news')
    await follow('news')
    // The export links appear when the permissions on the topic have arrived.
    await sees('Export CSV')
    expect(await page.locator('main button').allInnerTexts()).not.toContain('Write message')
    // The server rejects the change too, for a caller that does not use the page.
    const { token } = await (await page.request.get(`${served.url}/api/session`)).json()
    const creation = { data: { name: 'mine', settings: {} }, headers: { 'x-csrf-token': token } }
    const rejected = await page.request.post(`${served.url}/api/create-topic`, creation)
    expect(await rejected.text()).toContain('TOPIC_AUTHORIZATION_FAILED')
    expect(await rejected.text()).toContain('needs the permission Create on the topic')
    await page.goto(`${served.url}/links`)
    await sees('needs the permission Describe on the cluster')
    await follow('Topics')
    await expectRows('news')
    expect(await page.locator('main button').allInnerTexts()).toEqual([])
    await press('Sign out auditor')
    await sees('Ended the login of the user')
    await page.goto(`${served.url}/topics`)

    await signIn('intern', 'very secret')
    await sees('There are no topics yet.')
    await expect
      .poll(() => served.output, WITHIN)
      .toMatch(/"user":"auditor".*"action":"create-topic".*"outcome":"failed/)
    expect(served.output).not.toContain('very secret')

    appendFileSync(settings, `sasl.mechanism=PLAIN\nsasl.jaas.config=${plain};\n`)
    const shared = await ConsoleProcess.start(broker.bootstrap, '--command-config', settings, '--shared-login')
    onTestFinished(() => shared.stop())
    await page.goto(`${shared.url}/topics`)
    await expectRows('news', 'salaries')
  })
})

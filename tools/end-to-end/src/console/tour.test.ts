// @module-tag browser
// @module-tag long
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, connect } from '@ottla/client'
import { ConsoleProcess, freePort, ottlaNode, ThreeNodes } from '@ottla/rig'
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
  sees,
  textOf,
  useBrowser,
  WITHIN,
} from './browser-steps.ts'

describe.skipIf(!hasBrowser)('a tour of two clusters, with axe-core', () => {
  useBrowser()
  let folder: string
  let shop: Awaited<ReturnType<typeof launchWithConsole>>
  let nodes: ThreeNodes
  let served: ConsoleProcess
  let startConsole: () => Promise<ConsoleProcess>
  let client: Client
  const open = (path: string) => page.goto(served.url + path)
  const inspect = async (name: string) => expect.soft(await inspectView(page, name)).toEqual([])
  const confirm = () => dialog().locator('[type=submit]').click()
  const runSql = (ksql: string) => postJson(`${shop.urlOf('sql')}/ksql`, { ksql })

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-tour-'))
    shop = await launchWithConsole(['schema-registry', 'connect', 'sql'])
    nodes = await ThreeNodes.launch({ programOf: (node) => ottlaNode(node), settings: {} })
    writeFileSync(join(folder, 'three'), `bootstrap.servers=${nodes.bootstrap}\n`)
    writeFileSync(join(folder, 'gone'), `bootstrap.servers=127.0.0.1:${await freePort()}\n`)
    const flags = Object.entries({
      listen: `127.0.0.1:${await freePort()}`,
      registry: shop.urlOf('schema-registry'),
      connect: shop.urlOf('connect'),
      sql: shop.urlOf('sql'),
      'cluster-name': 'shop',
      clusters: `three=${join(folder, 'three')},gone=${join(folder, 'gone')}`,
    }).map(([name, value]) => `--${name}=${value}`)
    startConsole = () => ConsoleProcess.start(shop.broker.bootstrap, ...flags, '--allow-secret-topics')
    served = await startConsole()
    client = await connect({ bootstrapServers: shop.broker.bootstrap })
    await client.admin.topics.create(['orders', 'refunds', 'rejected', 'events'].map((name) => ({ name })))
    const orders = ['{"id":1,"total":19.99,"paid":true}', '{"id":2,', 'not JSON'].map((value) => ({
      key: 'ann',
      value,
    }))
    for (const topic of ['orders', 'refunds']) await client.produce(topic, orders)
    await client.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 1 }])
    await vi.waitUntil(async () => (await fetch(`${shop.urlOf('connect')}/connectors`)).ok, WITHIN)
  })
  afterAll(async () => {
    await client?.close()
    await served?.stop()
    await nodes?.dispose()
    await shop?.broker.dispose()
    rmSync(folder, { recursive: true })
  })

  test('creates a connector with the form, and reports its failed task on the overview', async () => {
    await open('/connectors')
    await press('Create connector')
    await dialog().locator('[name=name]').fill('archive')
    await dialog().getByLabel('Plug-in').selectOption('io.confluent.connect.jdbc.JdbcSinkConnector')
    await dialog().locator('[name="field:connection.url"]').waitFor()
    await confirm()
    await dialog().locator('[aria-invalid=true]').first().waitFor()
    await inspect('connector form')
    await dialog().getByLabel('Plug-in').selectOption({ label: 'FileStreamSinkConnector (sink)' })
    await dialog().locator('[name="field:file"]').fill(join(folder, 'absent/out'))
    await dialog().locator('[name="field:topics"]').fill('orders')
    await dialog().locator('[name=settings]').fill('db.password=hunter2')
    await confirm()
    await expect.poll(() => textOf('header'), WITHIN).toContain('Failed')
    await inspect('connector')
    await follow('Overview')
    await sees('The task archive/0 has stopped')
    await inspect('overview')
    await open('/topic?name=connect-configs&text=db.password')
    await sees('"db.password":"(hidden)"')
    await open('/sql')
    await page.getByLabel('SQL statements').fill("PRINT 'connect-configs' FROM BEGINNING;")
    await press('Run')
    await sees('ksql.secret.topics.readable')
    expect((await textOf('main')) + served.output).not.toContain('hunter2')
    await page.getByLabel('SQL statements').fill("PRINT 'connect-status' FROM BEGINNING;")
    await press('Run')
    await sees('status-connector-archive')
    await inspect('sql results')
  })

  test('replays the dead letters that a sink connector and a SQL query wrote', async () => {
    const config = {
      'connector.class': 'FileStreamSink',
      topics: 'orders',
      file: join(folder, 'out'),
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false',
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'rejected',
      'errors.deadletterqueue.context.headers.enable': 'true',
    }
    await postJson(`${shop.urlOf('connect')}/connectors`, { name: 'export', config })
    await runSql(`SET 'auto.offset.reset'='earliest'; SET 'ksql.streams.errors.dead.letter.queue.topic.name'='rejected';
      CREATE STREAM refunds (id BIGINT) WITH (KAFKA_TOPIC='refunds', VALUE_FORMAT='JSON');
      CREATE STREAM refund_ids AS SELECT * FROM refunds;`)
    const endOf = async (topic: string) => (await client.admin.offsets(topic, 0)).latest
    await expect.poll(() => endOf('rejected'), WITHIN).toBe(4)
    const sampled = async () => (await fetch(`${served.url}/api/has-dead-letters?topic=rejected`)).json()
    await expect.poll(sampled, WITHIN).toEqual({ hasDeadLetters: true })
    await open('/topic?name=rejected')
    await press('Replay dead letters')
    await sees('4 messages will be written.')
    await inspect('replay')
    await confirm()
    await sees('Replayed 4 messages')
    expect([await endOf('orders'), await endOf('refunds')]).toEqual([5, 5])
    // The records are still invalid, so both applications reject them again.
    await expect.poll(() => endOf('rejected'), WITHIN).toBe(8)
    expect(readFileSync(config.file, 'utf8').trim().split('\n')).toHaveLength(1)
  })

  test('changes the compatibility of a subject, and deletes a version and the subject', async () => {
    await open('/schemas')
    await done('Register schema', { subject: 'prices-value', schema: '"int"' })
    await press('Change compatibility')
    await dialog().getByLabel('Level').selectOption('NONE')
    await inspect('compatibility')
    await confirm()
    await sees('compatibility NONE')
    await done('New version', { schema: '"string"' })
    await page.locator('ins').waitFor()
    await inspect('subject')
    await done('Delete version')
    await sees('AVRO · id 1')
    await press('Delete subject')
    await dialog().getByLabel('Type its name').fill('prices-value')
    await confirm()
    await sees('There are no schemas yet.')
  })

  test.each([
    ['/topics', 'orders'],
    ['/topic?name=orders&open=0:0', 'retention 7 d'],
    ['/topic?name=orders&tab=partitions', 'Add partitions'],
    ['/topic?name=orders&tab=groups', 'billing'],
    ['/topic?name=orders&tab=producers', 'Partition'],
    ['/topic?name=orders&tab=settings&q=retention', 'Delete topic'],
    ['/compare?a=orders:0:0&b=orders:0:1', 'total'],
    ['/groups', 'billing'],
    ['/group?id=billing', 'Reset offsets'],
    ['/group?id=billing&tab=members', 'no members'],
    ['/brokers', 'Records behind'],
    ['/broker?id=1', 'Add setting'],
    ['/transactions', 'Hanging'],
    ['/schemas', 'default compatibility'],
    ['/connectors', 'Search connectors|There are no|Worker'],
    ['/sql?tab=sources', 'no streams|Columns'],
    ['/sql?tab=queries', 'No query|Statement'],
    ['/access', 'no authorizer'],
    ['/access?tab=users', 'Set password'],
    ['/access?tab=quotas', 'Set quota'],
    ['/audit', 'Nothing was changed|Outcome'],
    ['/clusters/gone/', 'not connected to this cluster'],
  ])('finds nothing serious in %s', async (path, pattern) => {
    await open(path)
    await expect.poll(() => textOf('main'), WITHIN).toMatch(new RegExp(pattern))
    await inspect(path)
  })

  test('resumes a live tail after the console restarts, without losing or repeating a message', async () => {
    await open('/topic?name=events&from=live')
    await expect
      .poll(async () => {
        await client.produce('events', [{ value: 'before' }])
        return textOf('.messages')
      }, WITHIN)
      .toContain('before')
    await served.stop()
    await sees('The live tail will resume.')
    await inspect('interrupted tail')
    const [missed] = await client.produce('events', [{ value: 'meanwhile' }])
    served = await startConsole()
    await sees('meanwhile')
    const offsets = (await page.locator('.row-link').allInnerTexts()).map(Number)
    expect(offsets).toEqual(offsets.map((_, index) => missed!.offset - index))
  })

  test('switches clusters, empties a broker with a throttle, and reports a frozen broker', async () => {
    await open('/topics')
    await page.getByLabel('Cluster').selectOption('three')
    await page.waitForURL('**/clusters/three/topics')
    await done('Create topic', { name: 'clicks', partitions: '6', replicas: '2', settings: 'retention.ms=36h' })
    await sees('retention 1 d 12 h')
    await follow('Replication')
    await press('Reassign')
    await dialog().getByLabel('Broker 3').uncheck()
    await dialog().getByLabel('Throttle').fill('10MB')
    await sees(/\d partitions will change/)
    await inspect('reassign')
    await confirm()
    await sees('Replication is throttled to 10 MB/s on 3 brokers, but nothing is being moved.')
    await inspect('replication')
    await done('Remove throttle')
    await open('/clusters/three/topic?name=clicks&tab=partitions')
    await expectRows(...Array(6).fill('Move'))
    await expect.poll(() => textOf('td .tag'), WITHIN).not.toContain('3')

    await follow('Overview')
    await sees(/Live · \d+ s old/)
    const { pid } = nodes.node(3)
    process.kill(pid, 'SIGSTOP')
    onTestFinished(() => void process.kill(pid, 'SIGCONT'))
    await sees(/Broker 3 (has not responded|is down)/)
    await expect.poll(() => textOf('.stats'), WITHIN).toMatch(/Brokers\s+2 of 3 up/)
    await inspect('frozen broker')
  })
})

// @module-tag browser
import { readFileSync } from 'node:fs'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { inspectView } from './accessibility.ts'
import { launchWithConsole, postJson } from './broker-with-console.ts'
import { dialog, done, expectRows, hasBrowser, page, press, sees, submit, useBrowser, WITHIN } from './browser-steps.ts'

describe.skipIf(!hasBrowser)('everyday tasks in the console', () => {
  let shop: Awaited<ReturnType<typeof launchWithConsole>>
  let client: Client
  const open = (path: string) => page.goto(shop.urlOf('console') + path)
  const inspect = async (name: string) => expect(await inspectView(page, name)).toEqual([])
  useBrowser()
  beforeAll(async () => {
    shop = await launchWithConsole(['sql', 'connect', 'tables'], {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    })
    client = await connect({ bootstrapServers: shop.broker.bootstrap })
  })
  afterAll(async () => {
    await client?.close()
    await shop?.broker.dispose()
  })

  test('deletes several topics and groups, and names the one that failed', { tags: 'long' }, async () => {
    const names = ['_schemas', 'keep', 'test-1', 'test-2']
    for (const name of names) await client.produce(name, [{ value: 'x' }])
    await client.admin.groups.commit('old', [{ topic: 'keep', partition: 0, offset: 0 }])
    await open('/topics?internal=true&q=_schemas')
    await press('Select')
    await page.getByLabel('Select _schemas').check()
    await page.getByLabel('Search topics').fill('test-')
    await expectRows('test-1', 'test-2')
    await page.getByLabel('Select all on this page').check()
    await inspect('bulk selection')
    await submit('Delete topics', { count: '3' })
    await sees(/Done for 2 of 3 topics.\s_schemas is an internal topic/)
    await inspect('bulk failure')
    const left = async () =>
      (await client.admin.topics.list())
        .map(({ name }) => name)
        .filter((name) => names.includes(name))
        .sort()
    await expect.poll(left, WITHIN).toEqual(['_schemas', 'keep'])

    await open('/groups?q=old')
    await press('Select')
    await page.getByLabel('Select old').check()
    await done('Delete groups', { count: '1' })
    await sees('Nothing matches.')
  })

  test('creates an Iceberg table, shows its columns as text, and deletes it', async () => {
    await client.produce('visits', [{ value: '{"<b>page</b>":"/"}' }])
    await open('/tables')
    await submit('Create table', { topic: 'visits', interval: 'soon' })
    await sees("'soon' is not a duration")
    await inspect('new table')
    await press('Cancel')
    await done('Create table', { topic: 'visits', interval: '1s' })
    await expectRows('<b>page</b>', '_kafka')
    await sees(`ENDPOINT '${shop.urlOf('tables')}'`)
    await inspect('table')
    await open('/tables')
    await expectRows('default.visits')
    await inspect('tables')
    await open('/table?name=default.visits')
    await press('Delete')
    await dialog().getByLabel('Type its name to confirm').fill('default.visits')
    await dialog().locator('[type=submit]').click()
    await sees('No topic is kept as an Iceberg table yet.')
  })

  test('retries a failed table, and applies the advice of its error', async () => {
    await client.produce('sales', [{ value: '{"id":1}' }, { value: '{"id":"n/a"}' }, { value: '{"id":3}' }])
    await open('/tables')
    await done('Create table', { topic: 'sales', interval: '1s' })
    await sees('Set tables.on.error=table to continue')
    await inspect('failed table')
    const table = `${shop.urlOf('tables')}/tables/sales`
    const unadvised = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{"advice":"topics=keep"}',
    }
    expect((await fetch(`${table}/retry`, unadvised)).status).toBe(409)
    const lastFailure = () => shop.broker.output.split('\n').findLast((line) => line.includes('cannot write sales-0'))
    const firstFailure = lastFailure()
    await done('Retry')
    await expect.poll(lastFailure, WITHIN).not.toBe(firstFailure)
    const describeTable = async () => (await fetch(table)).json()
    await expect.poll(describeTable, WITHIN).toMatchObject({ state: 'FAILED' })
    await open('/table?name=default.sales')
    await done('Set bad records aside')
    await expect.poll(describeTable, WITHIN).toMatchObject({ state: 'RUNNING', rows: 2, rejectedCount: 1 })
  })

  test('grants access with a preset, and revokes it in bulk', { tags: 'long' }, async () => {
    await open('/topics')
    await page.getByRole('link', { name: 'Access' }).click()
    await press('Grant access')
    await dialog().getByLabel('Preset').selectOption('consumer')
    await inspect('acl preset')
    await press('Cancel')
    await done('Grant access', { principal: 'billing', topics: 'orders, refunds', id: 'billers' })
    await expectRows(...Array<string>(5).fill('User:billing'))
    await press('Select')
    await page.getByLabel('Select all on this page').check()
    await done('Delete ACLs', { count: '5' })
    await sees('There are no ACLs.')
  })

  test('ends a search and its export at a time, also if timestamps are out of order', async () => {
    const times = ['10:00:00.000', '10:30:00.000', '10:05:07.500', '10:05:08.000']
    await client.admin.topics.create([{ name: 'clicks', configs: { 'retention.ms': '-1' } }])
    await client.produce(
      'clicks',
      times.map((value) => ({ value, timestampMs: Date.parse(`2024-03-01T${value}`) })),
    )
    await open('/topic?name=clicks')
    await page.getByLabel('Until').fill('2024-03-01T10:05:07')
    await press('Search')
    await expectRows('10:05:07.500', '10:00:00.000')
    expect(await page.getByLabel('Until').inputValue()).toBe('2024-03-01T10:05:07')
    await inspect('search until')
    const link = await page.getByRole('link', { name: 'Export JSON lines' }).getAttribute('href')
    expect((await (await fetch(shop.urlOf('console') + link)).text()).trim().split('\n')).toHaveLength(2)
  })

  test('completes SQL, and exports more rows than it shows', async () => {
    const values = Array.from({ length: 250 }, (_, id) => ({
      value: `{"id":${id},"total":-12345678901234567.80,"page":"=1+1"}`,
    }))
    await client.produce('payments', values)
    await postJson(`${shop.urlOf('sql')}/ksql`, {
      ksql: "CREATE STREAM payments (id BIGINT, total DECIMAL(19, 2), page STRING) WITH (KAFKA_TOPIC='payments', VALUE_FORMAT='JSON');",
    })
    await Promise.all([page.waitForResponse(/sql-sources/), open('/sql')])
    const editor = page.getByLabel('SQL statements')
    // The letters p and g are shortcuts outside of the editor.
    await editor.pressSequentially('SELECT id, total, page FROM pay')
    await page.getByRole('option', { name: /^PAYMENTS/ }).waitFor()
    await inspect('sql completion')
    await page.getByRole('option', { name: /^PAYMENTS/ }).click()
    await page.keyboard.type(' EMIT CHANGES LIMIT 250;')
    expect(await editor.locator('span').allInnerTexts()).toEqual(['SELECT', 'FROM', 'EMIT', 'CHANGES', 'LIMIT', '250'])
    await page.keyboard.press('Control+Enter')
    await sees('250 rows')
    const [download] = await Promise.all([page.waitForEvent('download'), press('Export CSV')])
    const lines = values.map((_, id) => `${id},-12345678901234567.80,'=1+1`)
    expect(readFileSync(await download.path(), 'utf8').split('\r\n')).toEqual(['ID,TOTAL,PAGE', ...lines, ''])
    await inspect('sql export')
  })

  test('shows a lag of half an hour', async () => {
    await client.produce('late', [{ value: 'x', timestampMs: Date.now() - 33 * 60_000 }])
    await client.admin.groups.commit('slow', [{ topic: 'late', partition: 0, offset: 0 }])
    await open('/group?id=slow')
    await page
      .locator('figure', { hasText: /Lag in time.*3\d min/ })
      .locator('canvas')
      .waitFor()
    await inspect('lag in time')
  })
})

// @module-tag browser
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { inspectView } from './accessibility.ts'
import { launchWithConsole, postJson } from './broker-with-console.ts'
import { done, expectRows, hasBrowser, page, sees, useBrowser, WITHIN } from './browser-steps.ts'

type Side = Awaited<ReturnType<typeof launchWithConsole>> & { readonly client: Client }

const record = (name: string, type: string) =>
  JSON.stringify({ type: 'record', name, fields: [{ name: 'value', type }] })

describe.skipIf(!hasBrowser)('a cluster link with schemas', () => {
  let folder: string
  let source: Side
  let target: Side
  const launch = async (): Promise<Side> => {
    const side = await launchWithConsole(['schema-registry'], {
      'cluster.link.config.dir': folder,
      'cluster.link.sync.interval.ms': '200',
    })
    return { ...side, client: await connect({ bootstrapServers: side.broker.bootstrap }) }
  }
  const register = (side: Side, subject: string, body: object) =>
    postJson<{ id: number }>(`${side.urlOf('schema-registry')}/subjects/${subject}/versions`, body)
  const ask = async (side: Side, path: string, method = 'GET', body?: object) => {
    const init = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    return (await fetch(side.urlOf('schema-registry') + path, { method, ...init })).json()
  }
  const problems = async () => (await target.client.admin.links.describe('old')).problems.join()
  useBrowser()
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-links-'))
    source = await launch()
    target = await launch()
    writeFileSync(
      join(folder, 'old.properties'),
      `bootstrap.servers=${source.broker.bootstrap}\nschema.registry.url=${source.urlOf('schema-registry')}`,
    )
  })
  afterAll(async () => {
    for (const side of [source, target]) {
      await side?.client.close()
      await side?.broker.dispose()
    }
    rmSync(folder, { recursive: true })
  })

  test('reports a schema id that is taken, keeps all ids, and is promoted in the console', async () => {
    for (const side of [source, target]) await expect.poll(() => ask(side, '/subjects'), WITHIN).toEqual([])
    await register(target, 'local', { schema: '"int"' })
    await register(source, 'shop%2Fmoney', { schema: record('Money', 'long') })
    await ask(source, '/config/orders-value', 'PUT', { compatibility: 'NONE' })
    await register(source, 'orders-value', { schema: record('Order', 'string') })
    await register(source, 'orders-value', {
      schema: record('Order', 'Money'),
      references: [{ name: 'Money', subject: 'shop/money', version: 1 }],
    })
    await register(source, ':.eu:notes', {
      schemaType: 'PROTOBUF',
      schema: 'syntax = "proto3"; message Note { string text = 1; }',
    })
    await ask(source, '/subjects/orders-value/versions/1', 'DELETE')
    await source.client.produce('orders', [{ value: 'a' }])
    await source.client.admin.groups.commit('<b>billing', [{ topic: 'orders', partition: 0, offset: 1 }])
    await target.client.admin.links.create({
      name: 'old',
      source: source.broker.bootstrap,
      topicPattern: '.*',
      syncsSchemas: true,
    })

    await page.goto(`${target.urlOf('console')}/links`)
    await sees('version 1 of subject shop/money')
    await expectRows('Copying', '<b>billing')
    await sees(/Lag in messages 0/)
    expect(await inspectView(page, 'links')).toEqual([])
    for (const query of ['', '?permanent=true']) await ask(target, `/subjects/local${query}`, 'DELETE')
    await expect.poll(problems, WITHIN).toBe('')
    await done('Promote')
    await expectRows('Promoted', '<b>billing')

    const paths = [
      '/schemas/ids/1/versions',
      '/schemas/ids/2/schema',
      '/schemas/ids/3/versions',
      '/subjects/orders-value/versions',
      '/subjects/:.eu:notes/versions',
      '/config/orders-value',
    ]
    for (const path of paths) expect(await ask(target, path), path).toEqual(await ask(source, path))
    expect(await register(target, 'orders-value', { schema: record('Order', 'double') })).toMatchObject({ id: 20_001 })
  })

  test('offers only a failover for a failed topic', async () => {
    await source.client.produce('refunds', [{ value: 'a' }])
    await target.client.admin.links.create({ name: 'second', source: source.broker.bootstrap, topics: ['refunds'] })
    await page.goto(`${target.urlOf('console')}/links`)
    await sees('refunds')
    await source.client.admin.topics.delete(['refunds'])
    await sees('deleted on the source')
    expect(await page.getByRole('button', { name: /^(Promote|Fail over)$/ }).allTextContents()).toEqual([
      'Fail over',
      'Fail over',
    ])
  })
})

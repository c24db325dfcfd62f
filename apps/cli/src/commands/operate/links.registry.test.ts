// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { serdeOptions } from '@ottla/serdes'
import { expect, it, onTestFinished } from 'vitest'

const KEKS = '/dek-registry/v1/keks'
const DEK = `${KEKS}/cards/deks/orders-value`

async function startCluster(folder: string, isAllowed?: (resourceName: string) => boolean) {
  const open = async (settings: ReadonlyMap<string, string>) => serdeOptions(Object.fromEntries(settings)).registry
  const own = new Map<string, string>()
  const disk = await startDiskBroker({
    settings: {
      'cluster.link.config.dir': folder,
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
    },
    linkRegistries: { openSource: open, openTarget: () => open(own) },
  })
  const client = await connect({ bootstrapServers: disk.bootstrap })
  const server = await SchemaRegistryServer.start({
    ...disk.platform,
    client,
    listeners: [{ host: '127.0.0.1', port: 0 }],
    ...(isAllowed && {
      authenticate: async () => (_operation: unknown, _type: unknown, name: string) => isAllowed(name),
    }),
  })
  const url = `http://127.0.0.1:${server.listeners[0]!.port}`
  const registry = await open(own.set('schema.registry.url', url))
  onTestFinished(async () => {
    registry.close()
    await server.stop()
    await client.close()
    await disk.stop()
  })
  const { clusterId } = await client.admin.cluster.describe()
  const paths = [
    ...['', '/orders-value', '/sales-value', '/:.eu:'].flatMap((owner) => [`/config${owner}`, `/mode${owner}`]),
    '/subjects?subjectPrefix=:*:',
    '/subjects?subjectPrefix=:*:&deleted=true&withSettings=true',
    '/subjects/orders-value/versions',
    `/associations/resources/${clusterId}/orders`,
    `${KEKS}/cards`,
    `${DEK}/versions`,
    `${DEK}?algorithm=AES256_SIV`,
  ]
  const read = async (path: string) =>
    JSON.parse(await (await fetch(url + path)).text(), (key, value) =>
      /^ts$|Ts$|guid|Namespace/.test(key) ? undefined : value,
    )
  return {
    bootstrap: disk.bootstrap,
    client,
    clusterId,
    url,
    ask: registry.request.bind(registry),
    readAll: () => Promise.all(paths.map(read)),
  }
}

it("copies a registry's settings, aliases, associations and keys, and follows their changes", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-links-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [source, target] = await Promise.all([startCluster(folder), startCluster(folder)])
  writeFileSync(
    join(folder, 'old.properties'),
    `bootstrap.servers=${source.bootstrap}\nschema.registry.url=${source.url}`,
  )
  const { ask } = source
  await source.client.produce('orders', [{ value: 'first' }])
  for (const subject of ['orders-value', ':.eu:rates'])
    await ask('POST', `/subjects/${subject}/versions`, { schema: '"int"' })
  // The source has skipped ids itself, as the target of an earlier link does.
  await ask('PUT', '/mode/:.eu:gone', { mode: 'IMPORT' })
  await ask('POST', '/subjects/:.eu:gone/versions', { id: 20_000, schema: '"null"' })
  for (const path of ['/mode/:.eu:gone', '/subjects/:.eu:gone', '/subjects/:.eu:gone?permanent=true'])
    await ask('DELETE', path)
  await ask('PUT', '/config', { compatibility: 'FULL' })
  await ask('PUT', '/config/:.eu:', { compatibility: 'FORWARD' })
  await ask('PUT', '/config/orders-value', { compatibility: 'NONE', normalize: true })
  await ask('PUT', '/config/sales-value', { alias: 'orders-value' })
  await ask('POST', '/associations', {
    resourceName: 'orders',
    resourceNamespace: source.clusterId,
    resourceId: '1',
    associations: [{ subject: 'orders-value' }],
  })
  await ask('POST', KEKS, { name: 'cards', kmsType: 'local-kms', kmsKeyId: 'one' })
  for (const algorithm of ['AES256_GCM', 'AES256_SIV'])
    await ask('POST', DEK, { algorithm, encryptedKeyMaterial: 'b25l' })
  for (const path of ['/mode', '/mode/orders-value']) await ask('PUT', path, { mode: 'READONLY' })
  const { links } = target.client.admin
  await links.create({ name: 'old', source: source.bootstrap, topicPattern: '.*', syncsSchemas: true })
  await expect.poll(target.readAll, { timeout: 60_000, interval: 500 }).toEqual(await source.readAll())

  for (const path of ['/mode', '/mode/orders-value', '/config/sales-value', '/associations/resources/1'])
    await ask('DELETE', path)
  await ask('PUT', '/config/orders-value', { normalize: null })
  await ask('POST', '/subjects/orders-value/versions', { schema: '"long"' })
  await ask('POST', DEK, { version: 2, encryptedKeyMaterial: 'dHdv' })
  for (const path of [DEK, '/subjects/orders-value']) await ask('DELETE', `${path}/versions/1`)
  await target.ask('POST', DEK, { version: 3, encryptedKeyMaterial: 'b3du' })
  await ask('POST', DEK, { version: 3, encryptedKeyMaterial: 'bmV3' })
  await expect
    .poll(async () => (await links.alter('old', {})).problems.join(), { timeout: 60_000 })
    .toMatch('version 3 of the data key')
  for (const query of ['', '?permanent=true']) await target.ask('DELETE', `${DEK}/versions/3${query}`)
  expect(await links.promote('old', { stillMs: 0 })).toMatchObject({ topics: [{ name: 'orders' }], notes: [] })
  expect(await target.readAll()).toEqual(await source.readAll())

  // After a failover, records can have ids that the source has assigned since the last sync.
  for (const [subject, id] of Object.entries({ refunds: 20_001, ':.eu:refunds': 40_001, ':.us:refunds': 20_001 }))
    expect(await target.ask('POST', `/subjects/${subject}/versions`, { schema: '"float"' })).toMatchObject({ id })
})

it('reports that the source hides subjects and keys, and copies them once it may', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-links-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  let isLimited = false
  const [source, target] = await Promise.all([
    startCluster(folder, (name) => !isLimited || name === 'orders'),
    startCluster(folder),
  ])
  writeFileSync(
    join(folder, 'old.properties'),
    `bootstrap.servers=${source.bootstrap}\nschema.registry.url=${source.url}`,
  )
  await source.client.produce('orders', [{ value: 'first' }])
  for (const subject of ['orders-value', 'shop.Order'])
    await source.ask('POST', `/subjects/${subject}/versions`, { schema: '"int"' })
  await source.ask('POST', KEKS, { name: 'cards', kmsType: 'local-kms', kmsKeyId: 'one' })
  const listCopies = () => Promise.all(['/subjects', KEKS].map((path) => target.ask('GET', path)))
  isLimited = true
  const { links } = target.client.admin
  await links.create({ name: 'old', source: source.bootstrap, topics: ['orders'], syncsSchemas: true })
  const readNotes = async () => (await links.alter('old', {})).notes.join()
  await expect.poll(readNotes, { timeout: 60_000 }).toMatch('stay behind')
  const notes = await readNotes()
  expect(notes).toMatch(/some subjects stay behind.*DESCRIBE on the topic \*.*encryption keys stay behind/)
  expect(notes).not.toMatch(/shop|cards/)
  expect(await listCopies()).toEqual([['orders-value'], []])

  isLimited = false
  expect(await links.promote('old', { stillMs: 0 })).toMatchObject({ notes: [] })
  expect(await listCopies()).toEqual([['orders-value', 'shop.Order'], ['cards']])
})

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connectorContext } from '@ottla/connect'
import { MemoryObjectStore } from '@ottla/tiered-storage'
import { expect, onTestFinished, test, vi } from 'vitest'
import { FileNames } from '../format/file-names.ts'
import type { SnapshotId } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { Table } from '../table/table.ts'
import { BuiltInCatalog } from './built-in-catalog.ts'
import { type Catalog, ConflictError, type NewTable, type TableCommit } from './catalog.ts'
import { openWarehouse } from './open-warehouse.ts'

const { platform } = connectorContext({})
const orders = { namespace: ['shop'], name: 'orders' }
const tags = { type: 'list', 'element-id': 2, 'element-required': false, element: 'string' } as const
const table: NewTable = {
  schema: { type: 'struct', 'schema-id': 0, fields: [{ id: 1, name: 'tags', required: false, type: tags }] },
  spec: { 'spec-id': 0, fields: [] },
  properties: {},
}

async function setUp() {
  const files = new MemoryObjectStore()
  const catalog = new BuiltInCatalog({ files, warehouse: 's3://lake', platform })
  await catalog.createTable(orders, table)
  return { files, catalog, create: files.create.bind(files) }
}

async function append(catalog: Catalog, id: SnapshotId, name = orders) {
  const { metadata } = (await catalog.loadTable(name))!
  const snapshot = {
    'snapshot-id': id,
    'sequence-number': metadata['last-sequence-number'] + 1,
    'timestamp-ms': 1,
    'manifest-list': 'list',
    summary: {},
  }
  return catalog.commitTable(name, {
    requirements: [
      { type: 'assert-ref-snapshot-id', ref: 'main', 'snapshot-id': metadata.refs?.main?.['snapshot-id'] ?? null },
    ],
    updates: [
      { action: 'add-snapshot', snapshot },
      { action: 'set-snapshot-ref', 'ref-name': 'main', type: 'branch', 'snapshot-id': id },
    ],
  })
}

const listIds = async (catalog: Catalog) =>
  (await catalog.loadTable(orders))!.metadata.snapshots!.map((each) => each['snapshot-id'])

test('keeps exactly the commits that it confirmed to competing writers of one directory', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-catalog-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const writers = await Promise.all(
    [0, 1, 2].map(() => openWarehouse({ 'iceberg.catalog.warehouse': directory }, { platform })),
  )
  const created = await Promise.allSettled(writers.map(({ catalog }) => catalog.createTable(orders, table)))
  expect(created.filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
  const confirmed: SnapshotId[] = []
  let lastId = 2n ** 62n
  for (let round = 0; round < 5; round += 1) {
    for (const result of await Promise.allSettled(writers.map(({ catalog }) => append(catalog, ++lastId)))) {
      if (result.status === 'fulfilled') confirmed.push(result.value.metadata['current-snapshot-id']!)
      else expect(result.reason).toBeInstanceOf(ConflictError)
    }
  }
  expect((await listIds(writers[0]!.catalog)).sort()).toEqual(confirmed)
})

test('does not confirm the commit of a writer that stalled until its version was free again', async () => {
  const { files, catalog, create } = await setUp()
  vi.spyOn(files, 'create').mockImplementationOnce(async (key, bytes) => {
    for (let id = 1; id <= 15; id += 1) await append(catalog, id)
    return create(key, bytes)
  })
  await expect(append(catalog, 99)).rejects.toThrow('is unknown: many other commits have overtaken it')
  expect(await listIds(catalog)).not.toContain(99)
  const { metadata, metadataLocation } = (await catalog.loadTable(orders))!
  expect([...files.objects.keys()].filter((key) => key.includes('/_catalog/shop/'))).toEqual([
    ...metadata['metadata-log']!.map((entry) => entry['metadata-file']),
    metadataLocation,
  ])
})

test('recognizes its own commit when the store has repeated the request', async () => {
  const { files, catalog, create } = await setUp()
  vi.spyOn(files, 'create').mockImplementationOnce((key, bytes) => create(key, bytes).then(() => false))
  await append(catalog, 1)
  expect(await listIds(catalog)).toEqual([1])
})

test('never reports that nothing has changed once the write was sent', async () => {
  const { files, catalog } = await setUp()
  vi.spyOn(files, 'create').mockRejectedValueOnce(new PermanentError('denied'))
  await expect(append(catalog, 1)).rejects.toMatchObject({
    name: 'Error',
    message: expect.stringContaining('is unknown: denied'),
  })
})

test('rejects a store that ignores the condition of a write', async () => {
  const files = Object.assign(new MemoryObjectStore(), { create: async () => true })
  await expect(
    new BuiltInCatalog({ files, warehouse: 's3://lake', platform }).createTable(orders, table),
  ).rejects.toThrow('has no conditional writes')
})

test.for<Partial<TableCommit>>([
  { requirements: [{ type: 'assert-table-uuid', uuid: 'other' }] },
  { requirements: [{ type: 'assert-ref-snapshot-id', ref: 'main', 'snapshot-id': null }] },
  { requirements: [{ type: 'assert-current-schema-id', 'current-schema-id': 1 }] },
  { requirements: [{ type: 'assert-last-assigned-field-id', 'last-assigned-field-id': 1 }] },
  { updates: [{ action: 'remove-snapshots', 'snapshot-ids': [1] }] },
])('reports a conflict for %j', async (commit) => {
  const { catalog } = await setUp()
  await append(catalog, 1)
  await expect(catalog.commitTable(orders, { requirements: [], updates: [], ...commit })).rejects.toThrow(ConflictError)
})

test('leaves no hole in the snapshot log', async () => {
  const { catalog } = await setUp()
  for (const id of [1, 2, 3]) await append(catalog, id)
  const { metadata } = await catalog.commitTable(orders, {
    requirements: [],
    updates: [{ action: 'remove-snapshots', 'snapshot-ids': [2] }],
  })
  expect(metadata['snapshot-log']).toMatchObject([{ 'snapshot-id': 3 }])
})

test('purges only the files of one table, and lets its name be used again', async () => {
  const { files, catalog } = await setUp()
  const { location } = (await append(catalog, 1)).metadata
  for (const key of [`${location}/data/a`, `${location}2/data/a`]) await files.put(key, Uint8Array.of(1))
  await catalog.purgeTable(orders)
  expect([...files.objects.keys()].filter((key) => key.endsWith('/a'))).toEqual([`${location}2/data/a`])
  await expect(catalog.commitTable(orders, { requirements: [], updates: [] })).rejects.toThrow('no longer exists')
  expect((await catalog.createTable(orders, table)).metadata.location).not.toBe(location)
  expect(await listIds(catalog)).toEqual([])
})

test('keeps any name inside its own directory', async () => {
  const { catalog } = await setUp()
  const name = { namespace: ['_catalog', '..'], name: '../größe?=41 😀' }
  expect((await catalog.createTable(name, table)).metadata.location).toMatch(
    /^s3:\/\/lake\/=5fcatalog\.=2e=2e\/[\w=-]+$/,
  )
  expect(await catalog.listNames()).toEqual([name, orders])
  await expect(catalog.loadTable({ namespace: [], name: 'a' })).rejects.toThrow('1 to 240 characters')
})

test('names a damaged metadata file instead of using an older one', async () => {
  const { files, catalog } = await setUp()
  await files.put((await append(catalog, 1)).metadataLocation, Buffer.from('{"for'))
  await expect(catalog.loadTable(orders)).rejects.toThrow('v2.metadata.json is damaged')
})

test("keeps the newest metadata in the table's directory, also after a writer that makes no copies", async () => {
  const { files, catalog } = await setUp()
  for (let id = 1; id < 15; id += 1) await append(catalog, id)
  const loaded = await append(catalog, 15)
  const copy = `${loaded.metadata.location}/metadata/v16.metadata.json`
  expect([...files.objects.keys()].filter((key) => key.startsWith(loaded.metadata.location))).toHaveLength(10)
  await files.delete(copy)
  expect(await catalog.publish(loaded)).toBe(copy)
  expect(await files.get(copy)).toEqual(await files.get(loaded.metadataLocation))
})

test('purges only its own files from a shared write.data.path', async () => {
  const { files, catalog } = await setUp()
  const paths: string[] = []
  for (const name of ['purged', 'kept']) {
    const properties = { 'write.data.path': 's3://shared/data' }
    const { metadata } = await catalog.createTable({ ...orders, name }, { ...table, properties })
    await append(catalog, 1, { ...orders, name })
    paths.push(new FileNames(metadata, 'main', platform).create(metadata, 'parquet'))
  }
  for (const path of paths) await files.create(path, Buffer.from('rows'))
  await catalog.purgeTable({ ...orders, name: 'purged' })
  const left: string[] = []
  for await (const { key } of files.list('s3://shared/')) left.push(key)
  expect(left).toEqual([paths[1]])
})

test('lets nothing write to a table whose purge was interrupted', async () => {
  const { files, catalog } = await setUp()
  vi.spyOn(files, 'delete').mockRejectedValueOnce(new Error('the store is down'))
  await expect(catalog.purgeTable(orders)).rejects.toThrow('the store is down')
  const { metadata } = (await catalog.loadTable(orders))!
  const options = { catalog, files, platform, name: orders, branch: 'main' }
  expect(() => new Table(options, metadata)).toThrow('ottla tables delete shop.orders --purge')
  await catalog.purgeTable(orders)
  expect(await catalog.loadTable(orders)).toBeUndefined()
})

test('purges a table from a full store', async () => {
  const { files, catalog, create } = await setUp()
  const size = files.objects.size
  vi.spyOn(files, 'create').mockImplementation((...request) =>
    files.objects.size < size ? create(...request) : Promise.reject(new Error('no space left')),
  )
  await catalog.purgeTable(orders)
  expect(await catalog.loadTable(orders)).toBeUndefined()
})

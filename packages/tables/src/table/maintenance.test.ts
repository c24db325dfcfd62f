import { stringifyExactJson } from '@ottla/java-compat/json'
import { countSituations } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { listColumns } from '../format/columns.ts'
import { Content } from '../format/manifests.ts'
import { headOf, type StringMap, type TableSchema } from '../format/metadata.ts'
import { MemoryWarehouse } from '../testing/memory-warehouse.ts'
import { scanTable } from '../testing/read-rows.ts'
import { compact } from './compaction.ts'
import { KeyIndex } from './key-index.ts'
import { Maintenance } from './maintenance.ts'
import { sweepOrphans } from './orphans.ts'
import { PendingRows } from './pending-rows.ts'
import { PendingUpserts } from './pending-upserts.ts'
import { Table } from './table.ts'

const schema: TableSchema = {
  type: 'struct',
  'schema-id': 0,
  fields: ['id', 'version'].map((name, index) => ({ id: index + 1, name, required: false, type: 'long' })),
}
const spec = { 'spec-id': 0, fields: [] }
const name = { namespace: ['db'], name: 'orders' }
const options = { targetBytes: 32_000_000, smallFilesMax: 3, orphanAgeMs: 30_000, signal: new AbortController().signal }
const range = (length: number, first = 0) => Array.from({ length }, (_, index) => first + index)

async function setUp(world: World, { countMax = 2, freeBytes = 1e6, properties = {} as StringMap }) {
  const { platform } = world.node('worker')
  const warehouse = new MemoryWarehouse(platform.clock)
  const { objects } = warehouse.files
  const usage = { requests: 0, bytes: 0 }
  const count = <Result>(path: string, result: Result) => {
    usage.requests += 1
    usage.bytes += objects.get(path)?.bytes.length ?? 0
    return result
  }
  const files: Table['files'] = {
    put: async (path, bytes) => count(path, await warehouse.files.put(path, bytes)),
    get: async (path, part) => count(path, await warehouse.files.get(path, part)),
    delete: async (path) => count(path, await warehouse.files.delete(path)),
    list: (prefix) => warehouse.files.list(prefix),
  }
  const { metadata } = await warehouse.createTable(name, {
    schema,
    spec,
    properties: { 'write.parquet.compression-codec': 'snappy', ...properties },
  })
  const open = (from = metadata) =>
    new Table({ catalog: warehouse, files, platform, name, branch: 'main', retention: { ageMs: 1e9, countMax } }, from)
  const table = open()
  const rows = new PendingRows(schema, spec)
  const upserts = new PendingUpserts(table, new KeyIndex(table, { freeBytes }), rows, listColumns(schema).slice(0, 1))
  const upsert = async (ids: number[], version = 0) => {
    for (const id of ids) upserts.put([id, version], [])
    const added = await rows.flush(table)
    await table.commit(async (latest) => {
      const deletes = await upserts.deleteOldRows(latest)
      return { ...deletes, added: [...added, ...deletes.added] }
    })
    upserts.clear()
  }
  const sweep = () => world.sleep(options.orphanAgeMs + 1).then(() => sweepOrphans(table, options.orphanAgeMs))
  const scan = async () => scanTable(files, await table.refresh())
  return { world, warehouse, objects, usage, table, open, rows, upsert, sweep, scan }
}

function run(given: Parameters<typeof setUp>[1], play: (parts: Awaited<ReturnType<typeof setUp>>) => Promise<void>) {
  const world = new World(1, { eventsPerTurn: 128 })
  return world.run(async () => play(await setUp(world, given)), { limitMs: 1e9 })
}

it('keeps a row deleted that was replaced during compaction', () =>
  run({}, async ({ table, open, upsert, scan }) => {
    for (const first of [0, 10, 20, 30, 35]) await upsert(range(10, first))
    const stale = open(table.metadata)
    await upsert([3, 44], 1)
    const [, situations] = await countSituations(() => compact(stale, options))
    expect(situations).toHaveProperty('table-carries-deletes-over')
    expect((await scan()).sort()).toEqual(
      range(45)
        .map((id) => [id, Number(id === 3 || id === 44)])
        .sort(),
    )
    expect(headOf(table.metadata)!.summary).toMatchObject({
      operation: 'replace',
      'total-records': '47',
      'total-position-deletes': '2',
      'total-data-files': '2',
    })
  }))

it('commits only one of two compactions of the same files', () =>
  run({}, async ({ table, open, upsert, scan }) => {
    for (const id of range(4)) await upsert([id])
    const stale = open(table.metadata)
    await compact(table, options)
    await expect(compact(stale, options)).rejects.toThrow('changed during compaction')
    expect(await scan()).toHaveLength(4)
  }))

it("does not compact a table with another writer's equality deletes", () =>
  run({}, async ({ table, rows, upsert }) => {
    for (const id of range(4)) await upsert([id])
    rows.add([1, 0])
    const added = (await rows.flush(table)).map(({ specId, file }) => ({
      specId,
      file: { ...file, content: Content.equalityDeletes },
    }))
    await table.commit(() => ({ added }))
    expect(await compact(table, options)).toBe(false)
  }))

it('finds keys through the store if they do not fit into memory', () =>
  run({ freeBytes: 0 }, async ({ upsert, scan }) => {
    await upsert([1, 2, 3])
    await upsert([1], 1)
    expect((await countSituations(() => upsert([2], 2)))[1]).toHaveProperty('table-reads-spilled-keys')
    expect((await scan()).sort()).toEqual([
      [1, 1],
      [2, 2],
      [3, 0],
    ])
  }))

it("deletes an expired snapshot's files in the second sweep, but no tagged or foreign ones", () =>
  run({}, async ({ table, warehouse, objects, upsert, sweep, scan }) => {
    await table.files.put('memory://db.orders/data/spark.parquet', new Uint8Array(1))
    await upsert([1])
    const tagged = table.metadata
    await warehouse.commitTable(name, {
      requirements: [],
      updates: [{ action: 'set-snapshot-ref', 'ref-name': 'audit', ...tagged.refs!.main!, type: 'tag' }],
    })
    await upsert([1], 1)
    const expired = table.metadata
    for (const version of [2, 3]) await upsert([1], version)
    await sweep()
    await sweepOrphans(table, options.orphanAgeMs)
    expect(await scanTable(table.files, expired)).toEqual([[1, 1]])
    await sweep()
    await expect(scanTable(table.files, expired)).rejects.toThrow('does not exist')
    expect([await scanTable(table.files, tagged), await scan()]).toEqual([[[1, 0]], [[1, 3]]])
    expect(objects.has('memory://db.orders/data/spark.parquet')).toBe(true)
  }))

it('gives readers their time for a file that was uncommitted in one sweep and expired before the next', () =>
  run({}, async ({ table, rows, upsert, sweep }) => {
    rows.add([1, 0])
    const added = await rows.flush(table)
    await sweepOrphans(table, options.orphanAgeMs)
    const read = await table.commit(() => ({ added }))
    for (const version of [1, 2]) await upsert([1], version)
    await sweep()
    expect(await scanTable(table.files, read)).toEqual([[1, 0]])
  }))

it('rejects the commit of a frozen writer whose files were removed as orphans', () =>
  run({}, async ({ open, objects, rows, sweep }) => {
    const frozen = open()
    rows.add([1, 0])
    const added = await rows.flush(frozen)
    await sweep().then(sweep)
    expect(objects.has(added[0]!.file.file_path)).toBe(false)
    await expect(frozen.commit(() => ({ added }))).rejects.toThrow('removed as orphans')
  }))

it.each<[StringMap, number]>([
  [{}, 2],
  [{ 'gc.enabled': 'false' }, 6],
  [{ 'gc.enabled': 'False' }, 6],
  [{ 'history.expire.min-snapshots-to-keep': '4' }, 5],
  [{ 'history.expire.max-snapshot-age-ms': '1000' }, 6],
])('keeps, with the properties %o, %i of 6 snapshots', (properties, count) =>
  run({ properties }, async ({ table, upsert }) => {
    for (const id of range(6)) await upsert([id])
    expect(table.metadata.snapshots).toHaveLength(count)
  }),
)

it.each([
  ['appends', Infinity],
  ['upserts', 199],
])(
  'costs about as much after 10,000 commits of %s as after 100',
  { tags: ['slow', 'long'], timeout: 900_000 },
  (_, keyCount) =>
    run({ countMax: 100 }, async ({ world, table, objects, usage, upsert, scan }) => {
      const maintenance = new Maintenance(table, options)
      let commitCount = 0
      const commit = async () => {
        await upsert([(2 * commitCount) % keyCount, (2 * commitCount + 1) % keyCount], commitCount++)
        await maintenance.run({ isBehind: false })
        await world.sleep(1000)
      }
      const measureAfter = async (count: number) => {
        while (commitCount < count) await commit()
        const cost = { commitRequests: 0, commitBytes: 0, scanRequests: 0, storedFiles: 0, metadataBytes: 0 }
        for (const _ of range(100)) {
          Object.assign(usage, { requests: 0, bytes: 0 })
          await commit()
          cost.commitRequests += usage.requests
          cost.commitBytes += usage.bytes
          usage.requests = 0
          expect((await scan()).length).toBe(Math.min(2 * commitCount, keyCount))
          cost.scanRequests += usage.requests
          cost.storedFiles += objects.size
          cost.metadataBytes += stringifyExactJson(table.metadata).length
        }
        return Object.entries(cost)
      }
      const early = new Map(await measureAfter(100))
      for (const [measure, late] of await measureAfter(10_000))
        expect(late / early.get(measure)!, measure).toBeLessThan(1.5)
    }),
)

it('does not compact nulls into a column that another engine has made required', () =>
  run({}, async ({ table, upsert }) => {
    for (const id of range(4)) await upsert([id])
    const fields = [{ id: 3, name: 'added', required: true, type: 'long' }, ...schema.fields]
    await table.changeSchema(table.metadata, { ...schema, fields }, 3)
    await expect(compact(table, options)).rejects.toThrow('no value for the required column added')
  }))

it('rejects a file that has more rows than its manifest says', () =>
  run({}, async ({ table, rows, upsert }) => {
    for (const id of range(3)) rows.add([id, 0])
    const added = (await rows.flush(table)).map((one) => ({ ...one, file: { ...one.file, record_count: 2n } }))
    await table.commit(() => ({ added }))
    await expect(upsert([2])).rejects.toThrow('it has 3 rows, but its manifest says 2')
  }))

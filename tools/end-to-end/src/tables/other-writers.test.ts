// @module-tag end-to-end
import { connect, succeeded } from '@ottla/client'
import { hasTableReaders, runProgram, startJavaCatalog, TableReader, tableReadersPython } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import { postJson } from '../console/broker-with-console.ts'
import { launchLake } from './lake.ts'

const CREATE = `
import pyarrow as pa
catalog.create_namespace("shop")
schema = pa.schema([pa.field("id", pa.int32(), False), pa.field("region", pa.string(), False), ("note", pa.string())])
table = catalog.create_table("shop.orders", schema)
with table.update_schema() as update:
    update.set_identifier_fields("id")
table.append(pa.Table.from_pylist([{"id": id, "region": "eu", "note": "python"} for id in range(1, 6)], schema))

import duckdb, importlib, pathlib
database = duckdb.connect(config={"autoinstall_known_extensions": False})
for name in ("avro", "httpfs", "iceberg"):
    package = pathlib.Path(importlib.import_module(f"duckdb_extension_{name}").__file__).parent
    database.load_extension(str(next(package.rglob("*.duckdb_extension"))))
database.execute(f"ATTACH '' AS lake (TYPE iceberg, ENDPOINT '{catalog.uri}', AUTHORIZATION_TYPE 'none')")
database.execute("UPDATE lake.shop.orders SET note = 'duckdb' WHERE id IN (2, 3)")
`
const ALTER = `
table = catalog.load_table("shop.orders")
table.update_spec().add_identity("region").commit()
table.update_schema().rename_column("note", "remark").commit()
`

test.skipIf(!hasTableReaders())(
  'the sink upserts into a table that PyIceberg and DuckDB have written and altered',
  { timeout: 900_000 },
  async () => {
    const { broker, connectUrl } = await launchLake()
    onTestFinished(() => broker.dispose())
    await using server = await startJavaCatalog(broker.folder)
    await using client = await connect({ bootstrapServers: broker.bootstrap })
    const readers = await Promise.all(TableReader.NAMES.map((name) => TableReader.start(name)))
    for (const reader of readers) onTestFinished(() => reader.stop())
    const runPython = async (code: string) => {
      const start = `from pyiceberg.catalog.rest import RestCatalog\ncatalog = RestCatalog("test", uri="${server.uri}")`
      expect((await runProgram(tableReadersPython(), ['-c', start + code])).stderr).not.toContain('Traceback')
    }
    const send = (id: number, row: object | null) =>
      client.produce('orders', [{ key: String(id), value: row && JSON.stringify({ id, ...row }) }])
    const expectRows = async (...expected: string[]) => {
      const read = async (reader: TableReader) =>
        (await reader.read({ catalog: { uri: server.uri }, table: 'shop.orders' }))
          .map((row) => `${row.id} ${row.region} ${row.remark ?? row.note}`)
          .sort()
      await expect.poll(() => read(readers[0]!), { timeout: 180_000, interval: 500 }).toEqual(expected)
      for (const reader of readers) expect(await read(reader), reader.name).toEqual(expected)
    }

    await runPython(CREATE)
    succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 1 }]))
    await send(1, null)
    await send(2, { region: 'us', note: '__debezium_unavailable_value' })
    const config = {
      'connector.class': 'IcebergSink',
      topics: 'orders',
      'key.converter': 'StringConverter',
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': 'false',
      'iceberg.catalog.uri': server.uri,
      'iceberg.tables': 'shop.orders',
      'iceberg.control.commit.interval-ms': '300',
      'tables.mode': 'upsert',
    }
    await postJson(`${connectUrl}/connectors`, { name: 'orders', config })
    await expectRows('2 us duckdb', '3 eu duckdb', '4 eu python', '5 eu python')

    await runPython(ALTER)
    await send(6_000_000_000, { note: 'sink' })
    await send(4, { region: 'us', note: 'sink' })
    await expectRows('2 us duckdb', '3 eu duckdb', '4 us sink', '5 eu python', '6000000000 null sink')
  },
)

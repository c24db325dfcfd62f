import { int64 } from '@ottla/connect'
import { MemoryObjectStore } from '@ottla/tiered-storage'
import * as fc from 'fast-check'
import { parquetReadObjects } from 'hyparquet'
import { parquetWriteBuffer } from 'hyparquet-writer'
import { expect, it } from 'vitest'
import { type Cell, compareScalars, encodeBound, parsePrimitive, type Row, type Scalar } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { IcebergType, StructType } from '../format/metadata.ts'
import { selectCodec } from './codecs.ts'
import { readParquet } from './file-reader.ts'
import { FileWriter } from './file-writer.ts'
import { createLayout } from './layout.ts'
import { RowBuffer } from './row-buffer.ts'

const digits = (count: bigint) => fc.bigInt(1n - 10n ** count, 10n ** count - 1n).map(int64)
const bytes = (minLength: number, maxLength: number) =>
  fc.uint8Array({ minLength, maxLength }).map((array) => Buffer.from(array))
const scalars: Record<string, fc.Arbitrary<Scalar>> = {
  boolean: fc.boolean(),
  int: fc.integer(),
  long: fc.oneof(fc.maxSafeInteger(), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(int64)),
  timestamptz: fc.maxSafeInteger(),
  float: fc.float({ noNaN: true }).filter(Boolean),
  double: fc.double({ noNaN: true }).filter(Boolean),
  string: fc.oneof(fc.string(), fc.string({ unit: 'binary', maxLength: 8 })),
  binary: bytes(0, 10),
  uuid: bytes(16, 16),
  'decimal(9, 2)': digits(9n),
  'decimal(18, 2)': digits(18n),
  'decimal(38, 2)': fc.oneof(digits(38n), digits(12n)),
}

const field = (id: number, type: IcebergType, required = false) => ({ id, name: `f${id}`, required, type })
const struct = (...fields: StructType['fields']): StructType => ({ type: 'struct', fields })
const list = (id: number, element: IcebergType, required = false): IcebergType => ({
  type: 'list',
  'element-id': id,
  'element-required': required,
  element,
})

function cellsOf(type: IcebergType): fc.Arbitrary<Cell> {
  if (typeof type === 'string') return scalars[type]!
  const parts = childrenOf(type).map((child) => (child.required ? cellsOf(child.type) : fc.option(cellsOf(child.type))))
  return type.type === 'struct'
    ? fc.tuple(...parts)
    : fc.array(type.type === 'list' ? parts[0]! : fc.tuple(...parts), { maxLength: 3 })
}

async function write(schema: StructType, rows: Row[], codec = 'snappy') {
  const buffer = new RowBuffer(createLayout(schema))
  const writer = new FileWriter(buffer.layout, selectCodec({ 'write.parquet.compression-codec': codec }))
  const positions = rows.map((row) => buffer.add(row))
  expect(buffer.get(positions.at(-1)!)).toEqual(rows.at(-1))
  await writer.write(buffer, positions.slice(0, 2))
  await writer.write(buffer, positions.slice(2))
  return writer.finish()
}

async function read(schema: StructType, file: { bytes: Uint8Array }): Promise<Row[]> {
  const store = new MemoryObjectStore()
  await store.put('a.parquet', file.bytes)
  const all: Row[] = []
  for await (const rows of readParquet(store, { path: 'a.parquet', sizeBytes: file.bytes.length }, schema))
    all.push(...rows)
  return all
}

it.each(Object.keys(scalars))('writes %s values with their exact bounds', (type) =>
  fc.assert(
    fc.property(fc.array(fc.option(scalars[type]!), { minLength: 1 }), async (values) => {
      const schema = struct(field(1, type))
      const file = await write(
        schema,
        values.map((value) => [value]),
      )
      expect((await read(schema, file)).flat()).toEqual(values)
      const sorted = values
        .filter((value) => value !== null)
        .sort(compareScalars)
        .map((value) => ({ key: 1, value: encodeBound(parsePrimitive(type), value) }))
      expect(file.metrics).toMatchObject({
        lower_bounds: sorted.slice(0, 1),
        upper_bounds: sorted.slice(-1),
        null_value_counts: [{ value: BigInt(values.length - sorted.length) }],
      })
    }),
    { numRuns: 20, seed: 1 },
  ),
)

it.each(['zstd', 'gzip', 'snappy', 'uncompressed'])('writes nested values with %s', async (codec) => {
  const map: IcebergType = {
    type: 'map',
    'key-id': 8,
    key: 'string',
    'value-id': 9,
    'value-required': false,
    value: list(10, 'boolean', true),
  }
  const schema = struct(
    field(1, 'int', true),
    field(2, list(3, list(4, struct(field(5, 'long', true), field(6, map))))),
    field(11, struct(field(12, 'string', true), field(13, 'int')), true),
  )
  const rows = (await fc.sample(cellsOf(schema), { numRuns: 100, seed: 1 })) as Row[]
  expect(await read(schema, await write(schema, rows, codec))).toEqual(rows)
})

it("agrees with the library's own reader and writer", async () => {
  const schema = struct(field(1, list(2, struct(field(3, 'string')))))
  const rows: Row[] = [[[['a'], null, [null], ['a'], ['a'], ['a']]], [[]], [null]]
  const data = [[{ f3: 'a' }, null, { f3: null }, { f3: 'a' }, { f3: 'a' }, { f3: 'a' }], [], null]
  const theirs = parquetWriteBuffer({ schema: createLayout(schema).elements, columnData: [{ name: 'f1', data }] })
  expect(await read(schema, { bytes: new Uint8Array(theirs) })).toEqual(rows)
  expect(await parquetReadObjects({ file: new Uint8Array((await write(schema, rows)).bytes).buffer })).toEqual(
    await parquetReadObjects({ file: theirs }),
  )
})

it('reads old files with added, dropped, reordered and widened columns', async () => {
  const file = await write(
    struct(field(1, 'decimal(9, 2)', true), field(2, list(3, struct(field(4, list(5, 'int')))))),
    [
      [-5, [[[1, 2]], null, [[3]]]],
      [7, null],
    ],
  )
  const evolved = struct(field(2, list(3, struct(field(6, 'int')))), field(7, 'string'), field(1, 'decimal(38, 2)'))
  expect(await read(evolved, file)).toEqual([
    [[[null], null, [null]], null, -5],
    [null, null, 7],
  ])
})

it('raises a truncated upper bound, and writes no bounds beside NaN', async () => {
  const { metrics } = await write(struct(field(1, 'string'), field(2, 'double')), [
    ['é'.repeat(200), Number.NaN],
    [null, 1],
  ])
  const bounds = [...metrics.lower_bounds!, ...metrics.upper_bounds!].map(({ value }) => Buffer.from(value).toString())
  expect(bounds).toEqual(['é'.repeat(16), `${'é'.repeat(15)}ê`])
  expect(metrics.nan_value_counts).toEqual([{ key: 2, value: 1n }])
})

it('splits a large file into row groups', { tags: 'slow' }, async () => {
  const schema = struct(field(1, 'int'), field(2, 'string'))
  const rows = Array.from({ length: 400 }, (_, index) => [index, String(index).padEnd(100_000)])
  const file = await write(schema, rows, 'uncompressed')
  expect(file.metrics.split_offsets).toHaveLength(2)
  expect(await read(schema, file)).toEqual(rows)
})

it('names a file that it cannot read', () =>
  expect(read(struct(), { bytes: new Uint8Array(20) })).rejects.toThrow(
    'cannot read a.parquet: it is not a Parquet file',
  ))

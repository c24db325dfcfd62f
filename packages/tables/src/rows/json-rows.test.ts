import { converters, findPlugin, type SinkRecord } from '@ottla/connect'
import { createJsonSamples } from '@ottla/java-compat/testing'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { createLayout } from '../parquet/layout.ts'
import { RowBuffer } from '../parquet/row-buffer.ts'
import { JsonRowParser } from './json-rows.ts'
import { NO_COLUMNS, RowMapper } from './row-mapper.ts'

const samples = [
  '{"n":12,"x":-0.25,"s":"Weiß 😀","b":true,"l":[{"t":"a","x":1.5},null],"none":null}',
  ' { "l" : [ ] , "s" : "a\\n\\u00e9\\"" , "\\u006e" : -9223372036854775807 , "x" : 0.30000000000000004 }\n',
  `{"s":null,"x":123456789012.34,"b":false,"n":"7","l":[{"x":10,"t":"${'long'.repeat(20)}"}]}`,
].map((text) => Buffer.from(text))
const record = {} as SinkRecord
const options = { metadataColumn: '', evolves: true, isCaseInsensitive: false }
const converter = findPlugin(converters, 'JsonConverter')!.create({ 'schemas.enable': 'false' }, false)
const state = new RowMapper(NO_COLUMNS, [], options).evolve(
  record,
  await converter.toConnectData('', samples[0]!),
  () => [],
)

it('returns the same row as the converter and the mapper, or none, for damaged JSON', async () => {
  const { random } = new World(1)
  const mapper = new RowMapper(state, [], options)
  const parser = new JsonRowParser(state.schema.fields, [])
  const buffer = new RowBuffer(createLayout(state.schema))
  const alphabet = [...Buffer.from('"\\,:{}[]-.0019eEnsxu \n\0'), 0xff]
  for (const sample of samples) expect(parser.parse(sample)).toBeDefined()
  let parsedCount = 0
  for (let round = 0; round < 4000; round++) {
    const edited = [...random.pick(samples)]
    for (let edit = random.integer(2); edit >= 0; edit--)
      edited.splice(
        random.integer(edited.length),
        random.integer(3),
        ...(random.chance(0.7) ? [random.pick(alphabet)] : []),
      )
    const bytes = Buffer.from(edited)
    const row = parser.parse(bytes)
    if (row === undefined) continue
    parsedCount += 1
    const expected = mapper.map(record, await converter.toConnectData('', bytes)).row
    expect(buffer.get(buffer.add(row, bytes)), String(bytes)).toEqual(buffer.get(buffer.add(expected)))
  }
  expect(parsedCount).toBeGreaterThan(400)
})

it('decodes the strings of partition columns, and leaves required and reserved columns to the mapper', () => {
  const parser = new JsonRowParser(
    ['a', 'b'].map((name, id) => ({ id, name, required: id === 0, type: 'string' })),
    [0],
    1,
  )
  expect(
    ['{"a":"x"}', '{"a":null}', '{"c":null}', '{"a":"x","b":null}'].map((text) => parser.parse(Buffer.from(text))),
  ).toEqual([['x', null], undefined, undefined, undefined])
})

it('reads generated records like the converter and JSON.parse, or not at all', async () => {
  const first = await converter.toConnectData('', Buffer.from('{"s":"","n":1,"x":0.5,"l":[""]}'))
  const table = new RowMapper(NO_COLUMNS, [], options).evolve(record, first, () => [])
  const mapper = new RowMapper(table, [], options)
  const parser = new JsonRowParser(table.schema.fields, [])
  const buffer = new RowBuffer(createLayout(table.schema))
  let parsedCount = 0
  for (const { bytes, text, value } of createJsonSamples(1500)) {
    const row = parser.parse(bytes)
    if (row === undefined) continue
    parsedCount += 1
    if (value === undefined) expect(text, 'only leading zeros are tolerated').toMatch(/:\s*-?0\d/)
    const expected = mapper.map(record, await converter.toConnectData('', bytes)).row
    expect(buffer.get(buffer.add(row, bytes)), text).toEqual(buffer.get(buffer.add(expected)))
  }
  expect(parsedCount).toBeGreaterThan(150)
})

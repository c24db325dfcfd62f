import { schemas } from '@ottla/connect'
import { JsonWriter } from '@ottla/connect/formats'
import { expect, it } from 'vitest'
import { fieldsOf } from '../../jdbc/sink/record-fields.ts'
import { sinkSettings } from '../../jdbc/sink/sink-settings.ts'
import { parseDocument } from '../../mongodb/json-parser.ts'
import { settingsOf, sinkRecord } from '../../testing/fixtures.ts'
import { DocumentConverter } from './document-struct.ts'

function convert(json: string) {
  const converter = new DocumentConverter('array', 'none')
  return converter.finish(converter.convertFields(parseDocument(json), 'd'))
}

it.each(['[{"p":10},{"p":9.5}]', '[{"t":[]},{"t":[1]}]', '[{"p":null},{"p":{"q":1}}]'])(
  'finds one type for the elements of %s',
  (json) => {
    const { schema, value } = convert(`{"a":${json}}`)
    const written = new JsonWriter({ writesNumericDecimals: true, replacesNull: 'required' }).writerOf(schema)(value)
    expect(JSON.parse(written).a).toEqual(JSON.parse(json))
  },
)

it('does not round a long to share a type with a double', () => {
  expect(() => convert('{"a":[{"p":9007199254740993},{"p":0.5}]}')).toThrow('conflicting types')
})

it("gives a document's own id a column beside its key", () => {
  const { schema, value } = convert('{"_id":1,"id":"cus_1"}')
  const record = sinkRecord({
    keySchema: schemas.struct({ id: schemas.int32({ optional: true }) }),
    key: { id: 1 },
    valueSchema: schema,
    value,
  })
  const fields = fieldsOf(record, settingsOf(sinkSettings, { 'pk.mode': 'record_key' }))
  expect(Object.fromEntries(fields.map(({ name, read }) => [name, read(record)]))).toEqual({
    id: 1,
    _id: 1,
    id_: 'cus_1',
  })
})

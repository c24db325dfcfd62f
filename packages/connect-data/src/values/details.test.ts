import { expect, it } from 'vitest'
import { connectSchemaOfJson } from '../json-schema/json-schema-reader.ts'
import { detailsOf, withDetails } from './details.ts'

it('keeps details out of copies and JSON', () => {
  const schema = withDetails(withDetails({ type: 'int64' }, { logicalType: 'time-micros' }), { aliases: ['at'] })
  expect(detailsOf(schema)).toEqual({ logicalType: 'time-micros', aliases: ['at'] })
  expect(detailsOf({ ...schema })).toBeUndefined()
  expect(JSON.stringify(schema)).toBe('{"type":"int64"}')
})

it("keeps the format of a JSON Schema's nullable string", () => {
  const document = { type: 'object', properties: { at: { type: ['string', 'null'], format: 'date-time' } } }
  const schema = connectSchemaOfJson(document, 1, {
    references: new Map(),
    hasOptionalProperties: true,
    readDefault: () => null,
  })
  expect(detailsOf(schema!.fields![0]!.schema)).toEqual({ logicalType: 'date-time' })
})

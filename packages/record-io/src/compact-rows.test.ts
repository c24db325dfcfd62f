import { expect, it } from 'vitest'
import { createBuiltInDecoder } from './built-in-decoder.ts'

const place = { topic: 't', partition: 0, offset: 0, timestampMs: 0, timestampType: 'create', key: null } as const
const schema = { fields: [{ field: 'row', fields: [{ field: 'id' }, { field: 'note' }] }] }

async function show(value: unknown) {
  const decode = await createBuiltInDecoder({ internalTopics: false, compactRows: true })
  const headers = [{ key: '__ottla.rows', value: Buffer.from('v1') }]
  return decode({ ...place, headers, value: Buffer.from(JSON.stringify(value)) }).valueJson
}

it('shows each line of a compact record as a row with the names of its columns', async () => {
  const payload = { source: { table: 'orders', lsn: 5 }, ops: 'cd', rows: '7\ta\\tb\\\\N\n3\t\\N\n' }
  expect(JSON.parse((await show({ schema, payload }))!)).toEqual({
    source: { table: 'orders' },
    changes: [
      { op: 'c', row: { id: '7', note: 'a\tb\\N' } },
      { op: 'd', row: { id: '3', note: null } },
    ],
  })
})

it.each([null, {}, { schema, payload: { source: {}, ops: 'c', rows: '7\n' } }])('leaves %j as it is', async (value) => {
  expect(await show(value)).toBeUndefined()
})

import type { Client, ConsumedRecord } from '@ottla/client'
import { JsonRecords } from '@ottla/serdes/schemas'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Masks } from './masks.ts'
import { messageOf, ROW } from './message.ts'
import { messageQuery, Selection, type SelectionSources } from './selection.ts'

const place = { topic: 'orders', partition: 0, offset: 0, timestampMs: 0, timestampType: 'create' } as const
const record = { ...place, key: null, value: Buffer.of(0, 0, 0, 0, 7, 2), headers: [] }

it.each([
  [[], '4111'],
  [['card'], 'the reason is hidden'],
])('reports a decoding error with the masks %j as "%s"', async (rules, expected) => {
  const read = vi.spyOn(JsonRecords.prototype, 'read').mockRejectedValue(new TypeError('4111 is not valid'))
  onTestFinished(() => read.mockRestore())
  const client = { clock: { monotonicMs: () => 0 } } as Client
  const sources = { client, registry: {}, masks: new Masks(rules), allowsSecretTopics: true } as SelectionSources
  const selection = await Selection.open(messageQuery.parse({ topic: 'orders' }), sources, new AbortController().signal)
  await selection.select([record as unknown as ConsumedRecord])
  expect(selection.notes).toEqual([expect.stringContaining(`could not be decoded: ${expected}`)])
})

it.each([
  ['__value_schema_id', undefined],
  ['__key_schema_id', 7],
])('shows the schema id of a value beside the header %s as %s', (key, expected) => {
  const headers = [{ key, value: Buffer.alloc(17, 1) }]
  expect(messageOf({ ...record, valueJson: '{}', headers }, ROW).value?.schemaId).toBe(expected)
})

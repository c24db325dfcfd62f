import { deflateRawSync } from 'node:zlib'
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

const pack = (files: Record<string, string>) =>
  Object.entries(files)
    .map(([name, text]) => `${name}:${deflateRawSync(`syntax = "proto3"; ${text}`).toString('base64url')}`)
    .join()
const reading = 'import "units/heat.proto"; message Reading { Heat heat = 1; }'
const heat = 'message Heat { int32 celsius = 1; }'

function openWithFiles(valueFiles: string, masks: string[] = []) {
  const client = { clock: { monotonicMs: () => 0 } } as Client
  const sources = { client, registry: undefined, masks: new Masks(masks), allowsSecretTopics: true }
  return Selection.open(messageQuery.parse({ topic: 'orders', valueFiles }), sources, new AbortController().signal)
}

it('reads Protobuf with a file and its imports, without a registry', async () => {
  const selection = await openWithFiles(pack({ 'reading.proto': reading, 'heat.proto': heat }))
  const records = [{ ...record, value: Buffer.of(10, 2, 8, 21) }, record] as unknown as ConsumedRecord[]
  const shown = await selection.select(records)
  expect(shown.map(({ valueJson }) => valueJson)).toEqual(['{"heat":{"celsius":21}}', undefined])
  expect([selection.messageTypeOf(shown[0]!, 'value'), selection.notes]).toEqual(['Reading', []])
})

it.each([
  ['reading.proto imports units/heat.proto; choose that file too', pack({ 'reading.proto': reading })],
  ['have one file name', pack({ 'a.proto': 'import "x/b.proto"; import "y/b.proto";', 'b.proto': heat })],
  ['there is no file', pack({ 'a.proto': 'import "b.proto";', 'b.proto': 'import "a.proto";' })],
  ['these files: a.proto: ', pack({ 'a.proto': 'message {' })],
  ['these files: a.proto: ', 'a.proto:cut'],
  ['the files exceed 131072 bytes', pack({ 'a.proto': ' '.repeat(70_000), 'b.proto': ' '.repeat(70_000) })],
])('rejects Protobuf files with the error "%s"', async (message, files) => {
  await expect(openWithFiles(files)).rejects.toThrow(message)
})

it('does not read a topic with masked fields with a file', async () => {
  await expect(openWithFiles(pack({ 'heat.proto': heat }), ['card'])).rejects.toThrow('masked fields')
})

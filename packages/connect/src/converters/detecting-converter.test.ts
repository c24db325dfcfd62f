import { DataError } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import { detectingConverter } from './detecting-converter.ts'

const read = (text: string) => detectingConverter.create({}).toConnectData('orders', Buffer.from(text))

test('tells an envelope from plain JSON that has a field named schema', () => {
  expect(read('{"schema":"public","payload":"a"}')).toEqual({ schema: null, value: { schema: 'public', payload: 'a' } })
  expect(read('{ "schema": { "type": "string" }, "payload": "a" }')).toMatchObject({
    schema: { type: 'string' },
    value: 'a',
  })
  expect(read('{"schema":null,"payload":"a"}')).toEqual({ schema: null, value: 'a' })
})

test('keeps a null that has a default', () => {
  expect(read('{"schema":{"type":"string","optional":true,"default":"x"},"payload":null}')).toMatchObject({
    value: null,
  })
})

test('rejects other bytes, and names the setting that a schema ID needs', async () => {
  for (const text of ['{"a":', 'words', '\0\0']) expect(() => read(text)).toThrow(DataError)
  await expect(read('\0\0\0\0\x07a')).rejects.toThrow(
    'schema 7 of a registry, but value.converter.schema.registry.url is not set',
  )
})

test('reads an envelope as plain JSON with schemas.enable=false', () => {
  const converter = detectingConverter.create({ 'schemas.enable': 'false' })
  const value = { schema: null, payload: 'a' }
  expect(converter.toConnectData('orders', Buffer.from(JSON.stringify(value)))).toEqual({ schema: null, value })
})

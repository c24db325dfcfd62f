// @ts-nocheck
import { expect, it } from 'vitest'
import { checkRename, findUnreadTables } from './connector-history.ts'

const sink = { 'connector.class': 'FileStreamSink', topics: 'orders', file: 'orders.txt' }

it.each([
  [{}, ['problem']],
  [{ file: 'other.txt' }, ['warn']],
  [{ topics: 'refunds' }, []],
  [{ 'consumer.override.group.id': 'connect-archive' }, []],
])('judges a new sink that differs from an undeclared one by %j', (changes, expected) => {
  const found = []
  const declaration = { connectors: new Map([['export', { config: { ...sink, ...changes } }]]) }
  const existing = new Map([['archive', { config: { ...sink, name: 'archive' } }]])
  checkRename('export', declaration, existing, { problem: () => found.push('problem'), warn: () => found.push('warn') })
  expect(found).toEqual(expected)
})

const capture = { 'connector.class': 'PostgresConnector', 'topic.prefix': 'shop', 'table.include.list': 'public.a' }

it.each([
  [{ 'table.include.list': 'public.a, public.b' }, 'public.b'],
  [{ 'table.include.list': '' }, 'each other table'],
  [{ 'table.include.list': 'public.a,public.b', 'copy.exact': 'true' }, undefined],
  [{ 'table.include.list': 'public.a,public.b', 'snapshot.mode': 'no_data' }, undefined],
  [{}, undefined],
])('names the tables whose rows a capture lacks after %j', (changes, names) => {
  expect(findUnreadTables(capture, { ...capture, ...changes })).toEqual(
    names && expect.stringContaining(`of ${names};`),
  )
})

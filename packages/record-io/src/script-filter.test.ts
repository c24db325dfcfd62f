import { expect, it } from 'vitest'
import { ScriptFilter } from './script-filter.ts'
import type { ShownRecord } from './shown-record.ts'

const record: ShownRecord = {
  topic: 't',
  partition: 1,
  offset: 5,
  timestampMs: 7,
  timestampType: 'create',
  key: Buffer.from('42'),
  value: Buffer.from('{not json\0é'),
  headers: [{ key: 'h', value: null }],
}

it("exposes the record's fields but no Node globals", async () => {
  const filter = await ScriptFilter.compile(
    `key === '42' && keyHex === '3432' && value === '{not json\\0é' && headers.h === null && timestamp + offset === 12
     && [typeof process, typeof require, typeof fetch].every((type) => type === 'undefined') // comment`,
  )
  expect([filter.matches(record), filter.matches({ ...record, offset: 6 })]).toEqual([true, false])
})

it('sees the value that its schema decodes', async () => {
  expect((await ScriptFilter.compile('value.id === 3')).matches({ ...record, valueJson: '{"id":3}' })).toBe(true)
})

it.each([
  ['(() => { for (;;) try { for (;;); } catch {} })()', 50, 'took more than 50 ms for t-1 at offset 5'],
  ['/(a+)+b/.test("a".repeat(60))', 50, 'took more than 50 ms'],
  ['(() => { for (const all = []; ; ) all.push(new Uint8Array(1e6)) })()', 20_000, 'more than 32 MiB of memory'],
  ['(function deeper() { return deeper() + 1 })()', 20_000, 'stack overflow'],
])('stops %s at a limit', { tags: 'slow' }, async (expression, timeMs, text) => {
  const filter = await ScriptFilter.compile(expression, { timeMs, memoryBytes: 32 * 1024 * 1024 })
  expect(() => filter.matches(record)).toThrow(text)
})

it('treats JSON that is nested too deeply as text', { tags: 'slow' }, async () => {
  const filter = await ScriptFilter.compile('typeof value === "string"')
  expect(filter.matches({ ...record, value: Buffer.from('['.repeat(200_000)) })).toBe(true)
  expect(filter.matches(record)).toBe(true)
})

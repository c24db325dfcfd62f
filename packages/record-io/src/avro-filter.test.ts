import { expect, it } from 'vitest'
import { ScriptFilter } from './script-filter.ts'
import type { ShownRecord } from './shown-record.ts'

const value = {
  amount: 150.25,
  note: 'gift',
  missing: null,
  count: 3,
  at: '2023-11-14T22:13:20.000Z',
  micros: '2023-11-14T22:13:20.000001Z',
  day: '2023-11-14',
  end: '2023-11-14T22:13:30.000Z',
  email: 'key-7@my-shop.com',
  address: { city: 'Oslo', zip: '0150' },
  tags: ['a'],
  counts: { a: 1 },
  lines: [{ at: '2023-11-14T22:13:20.000Z' }],
  event: { 'shop.Paid': { id: 1 } },
}
const plain: ShownRecord = {
  topic: 't',
  partition: 0,
  offset: 0,
  timestampMs: 1_700_000_005_000,
  timestampType: 'create',
  key: Buffer.of(0),
  keyJson: '"k1"',
  value: Buffer.of(0),
  valueJson: JSON.stringify(value),
  headers: [],
}
const avro: ShownRecord = {
  ...plain,
  avro: {
    branches: ['string', 'int', 'long', 'array', 'map', 'shop.Address'],
    standardJson: (part) => (part === 'key' ? '{"string":"k1"}' : '{"at":1700000000000}'),
  },
}

it.each([
  [
    'the readable form',
    [
      'value.amount > 100',
      'value.note === "gift"',
      'value.at > "2023-11-01"',
      'value.address.city == "Oslo"',
      'value.at < new Date().toISOString()',
      'value.at.length > 20',
    ],
  ],
  [
    'wrappers',
    [
      'value.note.string === "gift"',
      'value.count.int === 3',
      'value.missing?.string === undefined',
      'value.address["shop.Address"].city == "Oslo"',
      'value.tags.array[0] == "a"',
      'value.counts.map.a == 1',
      'key.string === "k1"',
      'value.tags.map((tag) => tag).length == 1',
    ],
  ],
  ['its JSON encoding as text', ['JSON.parse(keyText).string == "k1"', 'valueText.includes("1700000000000")']],
  [
    'no wrapper of another branch',
    ['value.event["shop.Paid"].id == 1', '!value.event["shop.Address"]', '!value.event.string'],
  ],
  [
    'times as their stored numbers',
    [
      'value.at > 1699999999999',
      'value.at.long === 1700000000000',
      'value.micros === 1700000000000001',
      '19675 == value.day',
      'value.day.int == 19675',
      'timestamp - value.at === 5000',
      'value.at < Date.now()',
      'value.at < (Date.now() - 1000)',
      'Date.parse("2023-01-01") < value.at',
      'new Date("2023-01-01").getTime() < value.at',
      'value.lines.some((line) => line.at >= 1.7e12)',
      'value.lines[0].at > 0',
      '"value.at > 1".length == 12',
    ],
  ],
  [
    'regular expressions',
    [
      '/@my-shop.com/.test(value.email)',
      String.raw`/key-\d+/.test(value.email)`,
      'value.email.match(/[/"]|my-shop.com/) && value.at > 0',
      'value.at / 1000 > 0 && value.end / 1000 > 0',
    ],
  ],
  [
    'times that are compared with a calculation',
    [
      'value.end > value.at + 5000',
      'value.end > 5000 + value.at',
      'value.at + 5000 < value.end',
      'value.end > value.at + value.count',
      'value.count + value.at < value.end',
      'Date.parse(value.end) > value.at + 5000',
      'value.at == value.day + "T22:13:20.000Z"',
      '"on " + value.day + value.note == "on 2023-11-14gift"',
    ],
  ],
])('matches an Avro record by %s', { tags: 'slow' }, async (_name, expressions) => {
  const filter = await ScriptFilter.compile(
    `[${expressions.join(',')}].every((result, index) => result || value.missing[index])`,
  )
  expect([filter.matches(avro), filter.firstFailure]).toEqual([true, undefined])
})

it('does not adapt non-Avro records, even after an Avro record', async () => {
  const filter = await ScriptFilter.compile('value.note.string === "gift" || value.at > 0')
  expect([filter.matches(avro), filter.matches(plain)]).toEqual([true, false])
})

it.each([
  ['"abc"', `key === "abc" && keyText === '"abc"'`],
  ['"{\\"a\\":1}"', 'typeof key == "string" && key.length == 7'],
  ['"abc"', `key == '"abc"'`],
  ['"abc"', String.raw`"\"abc\"" == key`],
  ['"abc"', 'JSON.parse(key) == "abc"'],
  ['9007199254740993', 'key === "9007199254740993"'],
  ['"2023-11-14T22:13:20.000Z"', 'key == 1700000000000 && key > "2023-11"'],
])('matches the decoded key %s with %s', async (keyJson, expression) => {
  const standardJson = () => undefined
  const filter = await ScriptFilter.compile(expression)
  expect(filter.matches({ ...plain, keyJson, avro: { branches: [], standardJson } })).toBe(true)
})

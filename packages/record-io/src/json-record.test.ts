import { expect, it } from 'vitest'
import { recordOfJson } from './json-record.ts'
import { UsageError } from './user-errors.ts'

const recordOf = (line: string | Buffer) => {
  const { key, value, headers, ...rest } = recordOfJson(Buffer.from(line as string))!
  const text = (bytes: unknown) => (bytes == null ? bytes : String(bytes))
  return {
    ...rest,
    key: text(key),
    value: text(value),
    headers: headers?.map((header) => [header.key, text(header.value)]),
  }
}

it('unquotes strings, and keeps other values as their exact JSON text', () => {
  expect(recordOf('{"key":10.00,"value":{"n": 9007199254740993, "p":10.00}}')).toEqual({
    key: '10.00',
    value: '{"n": 9007199254740993, "p":10.00}',
    headers: [],
  })
  expect(recordOf('{"value":"a\\tb","partition":1,"timestamp":5.0}')).toEqual({
    key: null,
    value: 'a\tb',
    headers: [],
    partition: 1,
    timestampMs: 5,
  })
  expect(recordOf('{"key":null,"partition":null}')).toEqual({ key: null, value: null, headers: [] })
})

it('accepts headers in each supported form', () => {
  const headers = [
    ['b', '1'],
    ['1', 'x'],
    ['b', null],
  ]
  expect(recordOf('{"headers":{"b":1,"1":"x","b":null}}').headers).toEqual(headers)
  expect(recordOf('{"headers":["b","1","1","x","b",null]}').headers).toEqual(headers)
  const list = '[{"key":"b","value":"1"},{"key":"1","value":"x"},{"key":"b","value":null}]'
  expect(recordOf(`{"headers":${list}}`).headers).toEqual(headers)
})

it('accepts a line of kcat -J', () => {
  const line =
    '{"topic":"k","partition":2,"offset":7,"tstype":"create","ts":1797615194015,"broker":1,' +
    '"headers":["a","1","a",""],"key":null,"payload":"x1"}'
  expect(recordOf(line)).toEqual({
    partition: 2,
    timestampMs: 1_797_615_194_015,
    key: null,
    value: 'x1',
    headers: [
      ['a', '1'],
      ['a', ''],
    ],
  })
})

it('accepts Base64 for binary data, alone or together with the lossy text', () => {
  const bytes = Buffer.from('caf\xe9', 'latin1')
  const base64 = bytes.toString('base64')
  expect(recordOfJson(Buffer.from(`{"valueBase64":"${base64}"}`))!.value).toEqual(bytes)
  expect(recordOfJson(Buffer.from(`{"value":"caf\ufffd","valueBase64":"${base64}"}`))!.value).toEqual(bytes)
  expect(() => recordOf(`{"value":"coffee","valueBase64":"${base64}"}`)).toThrow('value and valueBase64 differ')
})

it.each([
  ['x', 'not JSON'],
  ['{"value":1', 'not JSON'],
  ['[1]', 'this is a JSON array'],
  ['[', 'this is a JSON array'],
  ['null', 'not a JSON object'],
  ['{"valeu":1}', 'unknown field valeu'],
  ['{"value":1,"value":2}', 'value is given twice'],
  ['{"value":1,"payload":2}', 'value is given twice'],
  ['{"value":"a","partition":"1"}', 'partition is "1"'],
  ['{"timestamp":9007199254740993}', 'timestamp is 9007199254740993'],
  ['{"headers":"a"}', 'headers must be an object'],
  ['{"headers":["a"]}', 'headers must be an object'],
  ['{"headers":[{"value":"a"}]}', 'a header has no key'],
  ['{"valueBase64":"a"}', 'not Base64'],
  ['{"value":"\\ud83d"}', 'value: \\ud83d is an unpaired surrogate'],
])('rejects %s with the reason', (line, why) => {
  expect(() => recordOf(line)).toThrow(UsageError)
  expect(() => recordOf(line)).toThrow(why)
})

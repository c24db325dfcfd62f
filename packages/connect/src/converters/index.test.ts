import { describe, expect, it } from 'vitest'
import { type ConverterLine, checkConverter } from '../testing/index.ts'
import { FixedConverter, forms } from './fixed-converter.ts'

const json = 'org.apache.kafka.connect.json.JsonConverter'
const text = 'org.apache.kafka.connect.storage.StringConverter'
const numbers = (name: string) => `org.apache.kafka.connect.converters.${name}Converter`
const decimal = {
  type: 'bytes',
  name: 'org.apache.kafka.connect.data.Decimal',
  version: 1,
  parameters: { scale: '2' },
} as const
const date = { type: 'int32', name: 'org.apache.kafka.connect.data.Date', version: 1 } as const
const dataError = { class: 'org.apache.kafka.connect.errors.DataException' }

type Case = [
  name: string,
  className: string,
  config: ConverterLine['config'],
  line: Partial<ConverterLine>,
  text?: string,
]

const order = {
  type: 'struct',
  name: 'Order',
  fields: [
    { name: 'id', schema: { type: 'int64' } },
    { name: 'price', schema: { type: 'float64' } },
    { name: 'note', schema: { type: 'string', optional: true, default: 'none' } },
  ],
} as const
const orderJson =
  '{"type":"struct","fields":[{"type":"int64","optional":false,"field":"id"},{"type":"double","optional":false,"field":"price"},{"type":"string","optional":true,"default":"none","field":"note"}],"optional":false,"name":"Order"}'

/**
 * Test cases that pair a value with its bytes. Java's converters write the value as those bytes, and read the bytes as
 * that value.
 */
const bothWays: readonly Case[] = [
  [
    'a struct in an envelope',
    json,
    {},
    {
      schema: order,
      value: { struct: { id: { int64: '9007199254740993' }, price: { float64: '10000000' }, note: 'a"b\u0007' } },
    },
    `{"schema":${orderJson},"payload":{"id":9007199254740993,"price":1.0E7,"note":"a\\"b\\u0007"}}`,
  ],
  [
    'decimals in base64',
    json,
    {},
    { schema: decimal, value: { decimal: '-1', scale: 2 } },
    '{"schema":{"type":"bytes","optional":false,"name":"org.apache.kafka.connect.data.Decimal","version":1,"parameters":{"scale":"2"}},"payload":"/w=="}',
  ],
  [
    'decimals as numbers',
    json,
    { 'decimal.format': 'numeric' },
    { schema: decimal, value: { decimal: '1000', scale: 2 } },
    '{"schema":{"type":"bytes","optional":false,"name":"org.apache.kafka.connect.data.Decimal","version":1,"parameters":{"scale":"2"}},"payload":10.00}',
  ],
  [
    'days',
    json,
    {},
    { schema: date, value: { date: '-86400000' } },
    '{"schema":{"type":"int32","optional":false,"name":"org.apache.kafka.connect.data.Date","version":1},"payload":-1}',
  ],
  [
    'a float without a schema that is whole',
    json,
    { 'schemas.enable': 'false' },
    { schema: null, value: { float64: '1' } },
    '1.0',
  ],
  ['an integer without a schema', json, { 'schemas.enable': 'false' }, { schema: null, value: { int64: '1' } }, '1'],
  [
    'maps with other keys than texts',
    json,
    {},
    {
      schema: { type: 'map', keySchema: { type: 'int32' }, valueSchema: { type: 'boolean' } },
      value: { map: [[{ int32: 7 }, true]] },
    },
    '{"schema":{"type":"map","keys":{"type":"int32","optional":false},"values":{"type":"boolean","optional":false},"optional":false},"payload":[[7,true]]}',
  ],
  [
    'texts in UTF-16',
    text,
    { 'converter.encoding': 'UTF-16BE' },
    { schema: { type: 'string', optional: true }, value: 'é' },
    '\u0000\u00e9',
  ],
  ['int16', numbers('Short'), {}, { schema: { type: 'int16', optional: true }, value: { int16: -2 } }, '\u00ff\u00fe'],
  [
    'int32',
    numbers('Integer'),
    {},
    { schema: { type: 'int32', optional: true }, value: { int32: 258 } },
    '\u0000\u0000\u0001\u0002',
  ],
  [
    'int64',
    numbers('Long'),
    {},
    { schema: { type: 'int64', optional: true }, value: { int64: '-1' } },
    '\u00ff'.repeat(8),
  ],
  [
    'float32',
    numbers('Float'),
    {},
    { schema: { type: 'float32', optional: true }, value: { float32: '1.5' } },
    '\u003f\u00c0\u0000\u0000',
  ],
  [
    'float64',
    numbers('Double'),
    {},
    { schema: { type: 'float64', optional: true }, value: { float64: '-0.0' } },
    `\u0080${'\u0000'.repeat(7)}`,
  ],
  ['booleans', numbers('Boolean'), {}, { schema: { type: 'boolean', optional: true }, value: true }, '\u0001'],
  [
    'bytes',
    numbers('ByteArray'),
    {},
    { schema: { type: 'bytes', optional: true }, value: { bytes: '00ff' } },
    '\u0000\u00ff',
  ],
]

it.each(bothWays)('%s: writes the same bytes as Java and reads them back', (_name, className, config, line, bytes) => {
  const isText = className === json
  const hex = Buffer.from(bytes!, isText ? 'utf8' : 'latin1').toString('hex')
  const whole = { id: '1', class: className, config, as: 'value', hex, ...line } as const
  expect(checkConverter({ ...whole, op: 'from' })).toBeUndefined()
  expect(checkConverter({ ...whole, op: 'to' })).toBeUndefined()
})

describe('unusual data is handled as in Java', () => {
  const cases: readonly Case[] = [
    [
      'a null takes the default of its field',
      json,
      {},
      { op: 'to', schema: order, value: { struct: { id: { int64: '1' }, price: { float64: '2' }, note: 'none' } } },
      `{"schema":${orderJson},"payload":{"id":1,"price":2,"note":null}}`,
    ],
    [
      'numbers wrap around',
      json,
      {},
      { op: 'to', schema: { type: 'int8' }, value: { int8: -56 } },
      '{"schema":{"type":"int8"},"payload":200}',
    ],
    [
      'a text is the number 0',
      json,
      {},
      { op: 'to', schema: { type: 'int32' }, value: { int32: 0 } },
      '{"schema":{"type":"int32"},"payload":"x"}',
    ],
    [
      'what follows a value does not count',
      json,
      { 'schemas.enable': 'false' },
      { op: 'to', schema: null, value: { int64: '5' } },
      '5 6',
    ],
    ['a payload of its own', json, {}, { op: 'to', error: { at: 'to', ...dataError } }, '{"payload":5}'],
    [
      'a huge exponent',
      json,
      { 'schemas.enable': 'false' },
      { op: 'to', schema: null, value: { float64: 'Infinity' } },
      '1e999999999',
    ],
    [
      'a huge exponent for an int64',
      json,
      {},
      { op: 'to', schema: { type: 'int64' }, value: { int64: '0' } },
      '{"schema":{"type":"int64"},"payload":1e999999999}',
    ],
    [
      'deep nesting',
      json,
      { 'schemas.enable': 'false' },
      { op: 'to', error: { at: 'to', ...dataError } },
      '['.repeat(100_000),
    ],
    ['three bytes for an int32', numbers('Integer'), {}, { op: 'to', error: { at: 'to', ...dataError } }, 'abc'],
    [
      'a map is printed',
      text,
      {},
      {
        op: 'from',
        schema: null,
        value: {
          map: [
            ['b', { float64: '1' }],
            ['a', null],
          ],
        },
      },
      '{b=1.0, a=null}',
    ],
    [
      'a Date is printed by the Julian calendar',
      text,
      {},
      { op: 'from', schema: null, value: { date: '-62135769600000' } },
      'Sat Jan 01 00:00:00 UTC 1',
    ],
    [
      'an int64 is not an int32',
      json,
      {},
      { op: 'from', schema: { type: 'int32' }, value: { int64: '5' }, error: { at: 'from', ...dataError } },
    ],
    [
      'a decimal of another scale',
      json,
      {},
      { op: 'from', schema: decimal, value: { decimal: '15', scale: 1 }, error: { at: 'from', ...dataError } },
    ],
    [
      'a Date within a day',
      json,
      {},
      { op: 'from', schema: date, value: { date: '1' }, error: { at: 'from', ...dataError } },
    ],
    [
      'an unknown encoding',
      text,
      { 'converter.encoding': 'nosuch' },
      { op: 'to', error: { at: 'configure', class: 'org.apache.kafka.common.errors.SerializationException' } },
    ],
    [
      'a setting that is not valid',
      json,
      { 'schemas.enable': 'yes' },
      { op: 'to', error: { at: 'configure', class: 'org.apache.kafka.common.config.ConfigException' } },
    ],
  ]

  it.each(cases)('%s', (_name, className, config, line, bytes) => {
    const hex = bytes === undefined ? null : Buffer.from(bytes).toString('hex')
    const whole = { id: '1', class: className, config, as: 'value', hex, ...(bytes !== undefined && { text: bytes }) }
    expect(checkConverter({ ...whole, ...line } as ConverterLine)).toBeUndefined()
  })
})

it("names the schema's type if a number converter rejects it", () => {
  expect(() => new FixedConverter(forms.int64).fromConnectData('users', { type: 'int32' }, 1)).toThrow(
    'int64, not int32',
  )
})

import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { parseJson } from '../../json.ts'
import { parseAvro } from '../parser.ts'
import { varint } from '../testing/random-value.ts'
import { writeJson } from './from-json.ts'
import { compileAvroDecoder, compileAvroEncoder } from './index.ts'
import { AvroOutput } from './output.ts'
import { PreciseDate } from './temporal.ts'
import type { ValueForm } from './value-form.ts'

const parse = (schema: unknown) => parseAvro(JSON.stringify(schema))
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })
const field = (name: string, type: unknown, more: object = {}) => ({ name, type, ...more })
const array = (items: unknown) => ({ type: 'array', items })
const map = (values: unknown) => ({ type: 'map', values })
const logical = (type: string, logicalType: string) => ({ type, logicalType })
const money = { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 }
const bigints = { longs: 'bigint' } as const

const write = (schema: unknown, value: unknown, form?: ValueForm) =>
  compileAvroEncoder(parse(schema), form)(value).toString('hex')
const read = (schema: unknown, hex: string, form?: ValueForm) =>
  compileAvroDecoder(parse(schema), form)(Buffer.from(hex, 'hex'))
const resolve = (writer: unknown, hex: string, reader: unknown) =>
  compileAvroDecoder(parse(writer), { reader: parse(reader) })(Buffer.from(hex, 'hex'))

describe('values', () => {
  it.each([2 ** 52 + 1, -(2 ** 52) - 1, Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER])(
    'keeps the long %d as a number',
    (value) => {
      expect(write('long', value)).toBe(varint(value).toString('hex'))
      expect(read('long', write('long', value))).toBe(value)
    },
  )

  it('rejects the first long beyond the safe integers as a number', () => {
    for (const value of [2n ** 53n, -(2n ** 53n)])
      expect(() => read('long', varint(value).toString('hex'))).toThrow('precision loss')
  })

  it('reads an annotated long as a bigint, and still writes a number to it', () => {
    const time = ['null', logical('long', 'timestamp-millis')]
    expect(read(time, write(time, 1_700_000_000_000, bigints), bigints)).toBe(1_700_000_000_000n)
  })

  it('wraps the values of a union only if JavaScript cannot tell its branches apart', () => {
    expect(read(['null', 'int', 'long'], '040a')).toEqual({ long: 5 })
    expect(read(['null', 'int', 'long'], '040a', bigints)).toBe(5n)
    expect(write(['null', 'int', 'long'], { long: 5n }, bigints)).toBe('040a')
    expect(() => write(['null', 'int', 'long'], 5)).toThrow('union null, int, long; name the branch')
  })

  it('treats names of Object.prototype like other names', () => {
    const schema = record('R', field('constructor', 'int', { default: 1 }), field('__proto__', map('int')))
    const value = JSON.parse('{"__proto__":{"__proto__":2}}')
    expect(JSON.stringify(read(schema, write(schema, value)))).toBe('{"constructor":1,"__proto__":{"__proto__":2}}')
  })

  it('writes class instances, Maps, and values from another realm', () => {
    class Order {
      readonly counts = new Map([['a', 1]])
      get id() {
        return 7
      }
    }
    expect(write(record('R', field('id', 'int'), field('counts', map('int'))), new Order())).toBe('0e0202610200')
    const foreign = runInNewContext('[new Date(1), new Uint8Array(1)]')
    expect(write(array([logical('long', 'timestamp-millis'), 'bytes']), foreign, { logicalTypes: true })).toBe(
      '04000202020000',
    )
  })

  it('reports the path of an invalid value, and still encodes the next value', () => {
    const encode = compileAvroEncoder(
      parse(record('R', field('lines', array(record('L', field('tags', map('float'))))))),
    )
    expect(() => encode({ lines: [{ tags: {} }, { tags: { a: 1e300 } }] })).toThrow(
      new TypeError('lines.1.tags.a is 1e+300, which is not a valid float'),
    )
    expect(() => encode({ lines: [{ tags: new Set() }] })).toThrow(
      'lines.0.tags is Set(0) {}, which is not a valid map',
    )
    expect(encode({ lines: [] }).toString('hex')).toBe('00')
  })

  it('keeps earlier results valid while the output grows', () => {
    const encode = compileAvroEncoder(parse(array('string')))
    const values = Array.from({ length: 40 }, (_, index) => ['é'.repeat(index ** 3), 'x'.repeat(2 * index)])
    const decode = compileAvroDecoder(parse(array('string')))
    expect(values.map((value) => encode(value)).map((bytes) => decode(bytes))).toEqual(values)
  })

  it('never runs the text of a schema as code', () => {
    const attack = '"];throw 1;//\u2028`$' + "{0}'\\"
    const base = parse(record('R', field('a', { type: 'enum', name: 'E', symbols: ['A'] })))
    // The parser rejects such names; the codec must not depend on that.
    const type = JSON.parse(JSON.stringify(base), (key, value) => {
      if (key === 'properties') return new Map()
      return key === 'name' || value === 'A' ? attack : value
    })
    const union = { kind: 'union', branches: [type, parse(map('int'))] } as const
    const value = { [attack]: { [attack]: attack } }
    expect(compileAvroDecoder(union)(compileAvroEncoder(union)(value))).toEqual(value)
    expect(() => compileAvroDecoder(type, { reader: parse('int') })(Buffer.of(0))).toThrow(attack)
  })
})

describe('logical types', () => {
  const form = { logicalTypes: true }
  const at = Date.parse('2023-11-14T22:13:20Z')

  it.each([
    [money, '9.99', '0403e7'],
    [money, '-1.28', '0280'],
    [money, '1.28', '040080'],
    [money, '0.00', '0200'],
    [{ ...money, type: 'fixed', name: 'F', size: 8 }, '-0.01', 'ffffffffffffffff'],
    [logical('int', 'date'), new Date('1969-12-31'), '01'],
    [logical('long', 'timestamp-millis'), new Date(at), '80a0abfef962'],
    [logical('long', 'timestamp-micros'), new PreciseDate(-1, 999_000), '01'],
    [logical('long', 'timestamp-nanos'), new PreciseDate(at, 1), '8280d0e2c6bfce972f'],
    [
      { type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' },
      '00112233-4455-6677-8899-aabbccddeeff',
      '00112233445566778899aabbccddeeff',
    ],
    [logical('string', 'date'), 'x', '0278'],
    [{ ...money, scale: 13 }, Buffer.of(1), '0201'],
  ])('converts %j', (schema, value, hex) => {
    expect(write(schema, value, form)).toBe(hex)
    expect(read(schema, hex, form)).toStrictEqual(value)
  })

  it.each([
    [money, '9.999'],
    [money, '10000000000'],
    [money, '1e999999999999'],
    [money, 9.99],
    [logical('int', 'date'), new Date(at)],
    [logical('long', 'timestamp-millis'), new Date(Number.NaN)],
    [logical('long', 'timestamp-micros'), new PreciseDate(at, 1)],
    [logical('long', 'timestamp-nanos'), new Date('2300-01-01')],
  ])('rejects a value that %j cannot hold exactly: %s', (schema, value) => {
    expect(() => write(schema, value, form)).toThrow('which is not a valid')
  })
})

describe('resolution', () => {
  const id = field('id', 'int')

  it('prefers the branch of the same type, and otherwise the first promotion', () => {
    expect(resolve('int', '02', ['double', 'int'])).toEqual({ int: 1 })
    expect(resolve('int', '02', ['double', 'long'])).toEqual({ double: 1 })
    expect(resolve(record('b.M', id), '02', [record('b.M', id), record('a.M', id)])).toEqual({ 'b.M': { id: 1 } })
    expect(resolve(record('c.M', id), '02', [record('b.M', id), record('a.M', field('id', 'string'))])).toEqual({
      'b.M': { id: 1 },
    })
  })

  it('rounds a long to a float once', () => {
    expect(resolve('long', varint(2n ** 60n + 2n ** 36n + 1n).toString('hex'), 'float')).toBe(2 ** 60 + 2 ** 37)
  })

  it('fails only the values that use a missing branch or symbol', () => {
    const state = (...symbols: string[]) => ({ type: 'enum', name: 'E', symbols })
    const [writer, reader] = [record('R', field('a', ['string', state('A', 'B')])), record('R', field('a', state('A')))]
    expect(resolve(writer, '0200', reader)).toEqual({ a: 'A' })
    expect(() => resolve(writer, '0202', reader)).toThrow("R.a is B, which the reader's enum E lacks")
    expect(() => resolve(writer, '0000', reader)).toThrow('R.a was written as string, which cannot be read as enum E')
  })

  it('applies a field alias to data from before the renaming only', () => {
    const renamed = record('R', field('old', 'int', { aliases: ['id'] }), field('id', 'int', { default: 0 }))
    expect(resolve(record('R', id), '02', renamed)).toEqual({ old: 1, id: 0 })
    expect(resolve(renamed, '0204', renamed)).toEqual({ old: 1, id: 2 })
    expect(() => resolve(record('R', id, field('old', 'int')), '0204', renamed)).toThrow('R.old is ambiguous')
  })

  it.each([
    [['null', 'string'], 'x', 'x'],
    [['double', 'string'], 'NaN', 'NaN'],
    ['double', 'NaN', Number.NaN],
    [['long', 'double'], 1.5, { double: 1.5 }],
    [{ type: 'fixed', name: 'F', size: 2 }, 'a', Buffer.of(97, 0)],
    [array('int'), null, []],
    [record('In', id, field('note', 'string', { default: 'none' })), { id: 1 }, { id: 1, note: 'none' }],
  ])('fills in a field of type %j with the default %j', (type, given, value) => {
    expect(resolve(record('R'), '', record('R', field('a', type, { default: given })))).toEqual({ a: value })
  })

  it('returns a new object for each use of a default', () => {
    const decode = compileAvroDecoder(parse(record('R')), {
      reader: parse(record('R', field('a', array('int'), { default: [] }))),
    })
    const [first, second] = [decode(Buffer.of()), decode(Buffer.of())] as { a: number[] }[]
    expect(first!.a).not.toBe(second!.a)
  })

  it('reports an invalid default only when it is needed', () => {
    const schema = record('R', field('a', 'string', { default: null }))
    expect(read(schema, write(schema, { a: 'x' }))).toEqual({ a: 'x' })
    expect(() => write(schema, {})).toThrow('the default of field a is invalid')
    expect(() => resolve(record('R'), '', schema)).toThrow('the default of field a is invalid')
  })
})

describe('limits', () => {
  const list = record('L', field('next', ['null', 'L']))
  /** Builds a schema in which each record contains two of the previous one, so the last has 2^60 leaves. */
  const doubling = (leaf: object) => {
    let schema = record('R0', leaf)
    for (let level = 1; level <= 60; level++) {
      schema = record(`R${level}`, field('a', schema, { default: {} }), field('b', `R${level - 1}`, { default: {} }))
    }
    return schema
  }

  it('reads 1000 levels, and rejects more, also in a skipped field and in a cyclic value', () => {
    const hex = `${'02'.repeat(999)}00`
    expect(write(list, read(list, hex))).toBe(hex)
    expect(() => read(list, `02${hex}`)).toThrow('more than 1000 levels')
    expect(() => resolve(list, `02${hex}`, record('L'))).toThrow('more than 1000 levels')
    const cycle = { next: {} }
    cycle.next = cycle
    expect(() => write(list, cycle)).toThrow('contains itself')
  })

  it('bounds items and fields that take no bytes', () => {
    const nulls = (count: number) => `${varint(count).toString('hex')}00`
    expect(read(array('null'), nulls(100_000))).toHaveLength(100_000)
    expect(() => read(array('null'), nulls(2 ** 40))).toThrow('1099511627776 items do not fit into 7 bytes')
    expect(() => read(array(array('null')), `04${nulls(60_000)}${nulls(60_000)}00`)).toThrow('do not fit')
    expect(() => read(doubling(field('a', 'null')), '')).toThrow('do not fit')
  })

  it('bounds defaults that contain other defaults', () => {
    expect(() => write(doubling(field('a', 'int', { default: 1 })), {})).toThrow('more than 1048576 bytes')
    expect(() => write(record('R', field('r', 'R', { default: {} })), {})).toThrow('contains itself')
  })

  it('compiles a chain of thousands of named types', () => {
    const types = Array.from({ length: 2000 }, (_, index) =>
      record(`R${index}`, field('a', index === 0 ? 'int' : `R${index - 1}`)),
    )
    expect(read(types, '020a')).toEqual({ R1: { a: { a: 5 } } })
  })
})

it.each([
  ['19.99', money, { ...money, scale: 4 }],
  ['-0.0125', { ...money, scale: 4 }, money],
  [new Date(1_700_000_000_123), logical('long', 'timestamp-millis'), logical('long', 'timestamp-micros')],
  [new Date('2024-05-02'), logical('int', 'date'), logical('long', 'timestamp-millis')],
])('keeps the value %s if the reader has another scale or unit', (value, writer, reader) => {
  const bytes = compileAvroEncoder(parse(writer), { logicalTypes: true })(value)
  const decode = (form: object) =>
    compileAvroDecoder(parse(writer), { ...form, reader: parse(['null', reader]) })(bytes)
  expect(decode({ logicalTypes: true })).toEqual(value)
  expect(() => decode({ rejectsOtherUnits: true })).toThrow('another scale or time unit')
})

it('rejects JSON whose omitted fields fill more than 64 MiB, without trying another branch', { tags: 'slow' }, () => {
  const padded = record('Padded', field('text', 'string', { default: 'x'.repeat(500_000) }))
  const type = parse(array([padded, map('int')]))
  const problemOf = (count: number) =>
    writeJson(type, parseJson(JSON.stringify(Array(count).fill({}))), new AvroOutput())
  expect(problemOf(10)).toBeUndefined()
  expect(problemOf(200)).toContain('takes more than 67108864 bytes')
})

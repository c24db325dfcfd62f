import { expect, it } from 'vitest'
import { recordOfLine } from './record-of-line.ts'

const bytes = (text: string) => Buffer.from(text, 'latin1')

it('uses a line as the value byte for byte, even if it is empty', () => {
  expect(recordOfLine(bytes('a:\xff\r'), { format: 'lines' })).toEqual({ headers: [], value: bytes('a:\xff\r') })
  expect(recordOfLine(bytes(''), { format: 'lines' })?.value).toEqual(bytes(''))
})

it('splits a line at the first separator, and skips an empty line', () => {
  const options = { format: 'lines', keySeparator: bytes('\t'), partition: 2 } as const
  expect(recordOfLine(bytes('a\tb\tc'), options)).toEqual({
    headers: [],
    partition: 2,
    key: bytes('a'),
    value: bytes('b\tc'),
  })
  expect(recordOfLine(bytes('\t'), options)).toMatchObject({ key: bytes(''), value: bytes('') })
  expect(recordOfLine(bytes(''), options)).toBeUndefined()
  expect(() => recordOfLine(bytes('abc'), options)).toThrow('there is no "\\t" between key and value')
})

it('lets command-line options override a JSON record, and puts their headers first', () => {
  const header = [{ key: 'all', value: 'y' }]
  const line = bytes('{"value":"v","partition":1,"headers":{"h":"x"}}')
  expect(recordOfLine(line, { format: 'json', header, partition: 3 })).toMatchObject({
    partition: 3,
    headers: [...header, { key: 'h', value: bytes('x') }],
  })
  expect(recordOfLine(bytes(' '), { format: 'json' })).toBeUndefined()
})

it.each([
  ['lines', '{"name":"M\xfcller"}'],
  ['ndjson', '{"value":{"name":"M\xfcller"}}'],
] as const)('rejects %s in another encoding for a schema, which would replace its letters', (format, line) => {
  const encoders = { value: (text: string) => Buffer.from(text) }
  expect(() => recordOfLine(bytes(line), { format, encoders })).toThrow('this is not UTF-8')
})

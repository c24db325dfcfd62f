import { describe, expect, it } from 'vitest'
import { ByteOrderMark } from './byte-order-mark.ts'
import { InputError } from './user-errors.ts'

/** Returns the output for these bytes, and checks that it is the same whether they arrive one by one or all at once. */
function unmarked(...parts: (Buffer | string)[]): Buffer {
  const bytes = Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'latin1') : part)))
  const read = (chunks: readonly Buffer[]) => {
    const mark = new ByteOrderMark()
    const read = chunks.map((chunk) => mark.push(chunk))
    return Buffer.concat([...read, mark.end()])
  }
  const slowly = read([...bytes].map((byte) => Buffer.of(byte)))
  expect(slowly).toEqual(read([bytes]))
  return slowly
}

const utf16 = (text: string) => Buffer.from(text, 'utf16le')

describe('ByteOrderMark', () => {
  it('strips the mark and converts UTF-16 to UTF-8', () => {
    expect(unmarked('\xef\xbb\xbf', 'a\n').toString()).toBe('a\n')
    expect(unmarked('\xff\xfe', utf16('né😀\n')).toString()).toBe('né😀\n')
    expect(unmarked('\xfe\xff', utf16('né😀\n').swap16()).toString()).toBe('né😀\n')
  })

  it('names UTF-32, which would otherwise pass for UTF-16 with zeros', () => {
    expect(() => unmarked('\xff\xfe\0\0a\0\0\0')).toThrow('the input is UTF-32')
  })

  it.each(['', 'a', '\xef', '\xef\xbb', '\xef\xbbx', '\xff\xfe', '\xff\xfeab\n', '\xff\xffa\0', 'a\xef\xbb\xbf'])(
    'leaves %j unchanged',
    (text) => {
      expect(unmarked(text).toString('latin1')).toBe(text)
    },
  )

  it('rejects marked text that is not valid UTF-16', () => {
    expect(() => unmarked('\xff\xfe', utf16('a\n'), '\x3d\xd8')).toThrow(InputError)
    expect(() => unmarked('\xff\xfe', utf16('a\n'), '\x3d\xd8')).toThrow('not valid UTF-16LE')
  })
})

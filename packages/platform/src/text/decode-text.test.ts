import { expect, it } from 'vitest'
import { decodeText } from './decode-text.ts'

const TEXT = 'city=Zürich 😀\r\n'
const utf16 = (text: string) => Buffer.from(text, 'utf16le')
const utf32 = (text: string) => Buffer.from(Uint32Array.from([...text], (one) => one.codePointAt(0)!).buffer)

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16', utf16(TEXT)],
  ['UTF-16 with a mark', utf16(`\ufeff${TEXT}`)],
  ['big-endian UTF-16', utf16(TEXT).swap16()],
  ['big-endian UTF-16 with a mark', utf16(`\ufeff${TEXT}`).swap16()],
])('decodes %s', (_, bytes) => {
  expect(decodeText(bytes)).toEqual({ text: TEXT, isLatin1: false })
})

it('names the first line that is not UTF-8, and not an earlier one with valid letters', () => {
  const bytes = Buffer.concat([Buffer.from('a=Zürich\r\nb=1\r\n'), Buffer.from('c=Köln\r\n', 'latin1')])
  expect(decodeText(bytes)).toMatchObject({ isLatin1: true, problem: expect.stringMatching(/^line 3 .*Windows-1252/) })
})

it.each([
  ['UTF-32', utf32(TEXT), 'this is UTF-32'],
  ['UTF-32 with a mark', utf32(`\ufeff${TEXT}`), 'this is UTF-32'],
  ['big-endian UTF-32', utf32(`\ufeff${TEXT}`).swap32(), 'this is UTF-32'],
  ['UTF-16 that ends within a character', utf16(`\ufeff${TEXT}`).subarray(0, -1), 'cut off or damaged'],
  ['UTF-16 with half a surrogate pair', utf16('\ufeffa=\ud83d\n'), 'cut off or damaged'],
  ['a compressed file', Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0]), 'not a text file'],
])('reports %s as unusable', (_, bytes, problem) => {
  expect(decodeText(bytes)).toMatchObject({ isLatin1: false, problem: expect.stringContaining(problem) })
})

import { describe, expect, it } from 'vitest'
import { InputLines } from './input-lines.ts'

function linesOf(text: string, chunkBytes = Number.POSITIVE_INFINITY): string[] {
  const bytes = Buffer.from(text, 'latin1')
  const input = new InputLines()
  const lines: Buffer[] = []
  for (let start = 0; start < bytes.length; start += chunkBytes) {
    lines.push(...input.push(bytes.subarray(start, Math.min(start + chunkBytes, bytes.length))))
  }
  return [...lines, ...input.end()].map((line) => line.toString('latin1'))
}

describe('InputLines', () => {
  it('splits lines only at LF or CRLF', () => {
    expect(linesOf('a\r\nb\n\nc\rd\xe2\x80\xa8e\nf')).toEqual(['a', 'b', '', 'c\rd\xe2\x80\xa8e', 'f'])
    expect(linesOf('a\n')).toEqual(['a'])
    expect(linesOf('')).toEqual([])
  })

  it('reads a classic Mac OS file whose lines end with CR', () => {
    expect(linesOf('a\rb\r\rc')).toEqual(['a', 'b', '', 'c'])
    expect(linesOf('a\rb\r')).toEqual(['a', 'b'])
  })

  it.each([1, 2, 3, 5])('returns the same lines for chunks of %i bytes', (chunkBytes) => {
    for (const text of ['a\r\n\r\r\nbcd\n\n\xffefghi\r\nj', 'a\r\rbcdefg\r', '\n', 'abc']) {
      expect(linesOf(text, chunkBytes)).toEqual(linesOf(text))
    }
  })
})

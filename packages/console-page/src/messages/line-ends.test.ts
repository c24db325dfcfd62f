import { expect, it } from 'vitest'
import { restoreLineEnds } from './line-ends.ts'

it.each([
  ['a\nb\n', 'a\nc\n', 'a\nc\n'],
  ['a\r\nb\nc\rd', 'a\nb\nc\nd', 'a\r\nb\nc\rd'],
  ['a\r\nb\r\n', 'a\nnew\nlines\nb\n', 'a\r\nnew\r\nlines\r\nb\r\n'],
  ['MSH|1\rPID|7\rEND\n', 'MSH|1\nPID|8\nEND\n', 'MSH|1\rPID|8\rEND\n'],
  ['a\r\n', '', ''],
])('restores the line ends of %j in %j', (original, edited, written) => {
  expect(restoreLineEnds(edited, original)).toBe(written)
})

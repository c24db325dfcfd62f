import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { defaultPlatform } from '../define/context.ts'
import { LineEncoder } from './line-encoder.ts'
import { LineReader } from './line-reader.ts'

function readerOf(content: string | Buffer) {
  const folder = temporaryDirectory(onTestFinished)
  const path = join(folder, 'lines')
  writeFileSync(path, content)
  const warn = vi.fn()
  const reader = new LineReader(path, 0, { ...defaultPlatform().logger, warn })
  onTestFinished(async () => {
    await reader.close()
  })
  return { path, warn, read: async () => (await reader.read(10)).map(({ text, end }) => [text, end]) }
}

test('counts each kind of line ending once, even when CRLF is split across writes', async () => {
  const { path, read } = readerOf('ä\rb\n\nc\r')
  expect(await read()).toEqual([
    ['ä', 3],
    ['b', 5],
    ['', 6],
  ])
  appendFileSync(path, '\n')
  expect(await read()).toEqual([['c', 9]])
})

test('reports a file that is not UTF-8', async () => {
  await expect(readerOf(Buffer.from('\uFEFFa\n', 'utf16le')).read()).rejects.toThrow('is in UTF-16')
  const { read, warn } = readerOf(Buffer.from('ä\n', 'latin1'))
  await read()
  expect(warn).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('not valid UTF-8'))
})

test('encodes batches of any size as lines in UTF-8', () => {
  const encoder = new LineEncoder()
  for (const lines of [[], ['', 'Jürgen 😀'], ['a', '€'.repeat(400_000), 'b'], ['short']])
    expect(encoder.encode(lines).toString()).toBe(lines.map((line) => `${line}\n`).join(''))
})

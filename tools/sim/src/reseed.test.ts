// @module-tag sim
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { noteSituation } from '@ottla/platform'
import { expect, it, onTestFinished } from 'vitest'
import { reseed } from './reseed.ts'

async function reseedLines(...lines: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-reseed-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'seeds.txt')
  writeFileSync(path, lines.join('\n'))
  const run = async (seed: number) => {
    noteSituation('fifth', seed % 5 === 0)
    if (seed === 99) throw new Error('lost a batch')
    return { seed, traceHash: '', eventCount: 1, virtualMs: 1, counts: {} }
  }
  const output: string[] = []
  const print = (line: string) => output.push(line)
  const isDone = await reseed({ name: 'test', description: '', run }, { from: 1, count: 20, path, print })
  return { isDone, output, lines: readFileSync(path, 'utf8').split('\n') }
}

it('replaces each seed that misses its situation with a different one, and keeps the other lines', async () => {
  expect(
    await reseedLines('# why', 'test 5 fifth: a', 'test 6 fifth: $&', 'test 7 fifth: c', 'other 6 fifth: d'),
  ).toMatchObject({
    isDone: true,
    lines: ['# why', 'test 5 fifth: a', 'test 10 fifth: $&', 'test 15 fifth: c', 'other 6 fifth: d'],
  })
})

it.each([
  ['test 99 fifth: a', 'test 99 failed: Error: lost a batch'],
  ['test 1 never: a', 'test: no seed reached never; continue with --from 21'],
])('keeps "%s" and reports "%s"', async (line, message) => {
  expect(await reseedLines(line)).toEqual({ isDone: false, lines: [line], output: expect.arrayContaining([message]) })
})

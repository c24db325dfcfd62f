import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { compileScript, runScript } from './cached-script.ts'

let folder: string
beforeEach(() => {
  folder = temporaryDirectory(onTestFinished)
  vi.stubEnv('TMPDIR', folder)
  vi.stubEnv('NODE_DISABLE_COMPILE_CACHE', undefined)
})
afterEach(() => {
  vi.unstubAllEnvs()
})

/** Runs a script that outputs the given word. */
async function run(word: string): Promise<string> {
  const path = join(folder, 'script.js')
  writeFileSync(path, `(function (module) { module.exports = { main: async (heard) => heard.push('${word}') } })`)
  const heard: string[] = []
  await runScript(pathToFileURL(path), heard)
  return heard.join()
}

function cacheFiles(): string[] {
  const caches = readdirSync(folder).filter((name) => name.startsWith('ottla-code'))
  return caches.flatMap((cache) => readdirSync(join(folder, cache)).map((name) => join(folder, cache, name)))
}

it('writes the code cache once, and reuses it in the next run', async () => {
  expect(await run('größer')).toBe('größer')
  const [path] = cacheFiles()
  const { ino } = statSync(path!)
  expect(await run('größer')).toBe('größer')
  expect(statSync(path!).ino).toBe(ino)
})

it('does not reuse the cache of another script of the same length, and keeps at most 12 files', async () => {
  for (let count = 10; count < 30; count += 1) expect(await run(`v${count}`)).toBe(`v${count}`)
  expect(cacheFiles()).toHaveLength(12)
})

it('lets the given number of runs add to the cache', () => {
  const path = join(folder, 'script.js')
  writeFileSync(path, '(function () {})')
  const runCounts = Array.from({ length: 4 }, () => {
    compileScript(pathToFileURL(path), 3).saveCode()
    return readFileSync(cacheFiles()[0]!).at(-1)
  })
  expect(runCounts).toEqual([1, 2, 3, 3])
})

it('replaces a corrupt cache', async () => {
  await run('whole')
  const [path] = cacheFiles()
  const corrupt = readFileSync(path!).fill(0xff, 60)
  writeFileSync(path!, corrupt)
  expect(await run('whole')).toBe('whole')
  expect(readFileSync(path!).equals(corrupt)).toBe(false)
})

it('runs without a cache if it is unwritable or disabled', async () => {
  vi.stubEnv('TMPDIR', join(folder, 'script.js'))
  expect(await run('one')).toBe('one')
  vi.stubEnv('TMPDIR', folder)
  vi.stubEnv('NODE_DISABLE_COMPILE_CACHE', '1')
  expect(await run('two')).toBe('two')
  expect(cacheFiles()).toEqual([])
})

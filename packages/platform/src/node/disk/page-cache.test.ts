import { closeSync, ftruncateSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { pageCache } from './page-cache.ts'

const MB = 1024 * 1024

it('finds uncached pages at the start, in the middle and at the end of a range', ({ skip }) => {
  const cache = pageCache() ?? skip('needs Linux and koffi')
  const directory = temporaryDirectory(onTestFinished)
  const fd = openSync(join(directory, 'segment'), 'w+')
  onTestFinished(() => {
    closeSync(fd)
  })
  // The holes of a sparse file are not cached. Their bounds are multiples of the largest page size.
  ftruncateSync(fd, 10 * MB)
  for (const position of [2 * MB, 6 * MB]) writeSync(fd, Buffer.alloc(2 * MB, 1), 0, 2 * MB, position)
  for (const sizeBytes of [1, 9_000, MB + 1, 2 * MB]) {
    const positions = [2 * MB - 1, 2 * MB, 4 * MB - sizeBytes, 4 * MB - sizeBytes + 1]
    expect(positions.map((position) => cache.holds(fd, position, sizeBytes))).toEqual([false, true, true, false])
  }
  expect(cache.holds(fd, 2 * MB, 6 * MB)).toBe(false)
})

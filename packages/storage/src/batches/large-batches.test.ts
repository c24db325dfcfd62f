import { DecompressionError } from '@ottla/protocol/compression'
import { expect, test } from 'vitest'
import { AT_ONCE_BYTES_MAX, withinLimit } from './large-batches.ts'

const LIMIT = 10 * AT_ONCE_BYTES_MAX

/** Returns a task that needs `neededBytes` and records its start and end in `notes`. */
function workOf(name: string, neededBytes: number, notes: string[]) {
  return async (limitBytes: number) => {
    if (neededBytes > limitBytes) throw new DecompressionError('too-large', 'gzip', 'for a test')
    notes.push(`${name} begins`)
    await new Promise(setImmediate)
    notes.push(`${name} ends`)
    return limitBytes
  }
}

test('runs large tasks one at a time, and small tasks concurrently', async () => {
  const notes: string[] = []
  const results = await Promise.all([
    withinLimit(LIMIT, workOf('first large', AT_ONCE_BYTES_MAX + 1, notes)),
    withinLimit(LIMIT, workOf('second large', LIMIT, notes)),
    withinLimit(LIMIT, workOf('small', AT_ONCE_BYTES_MAX, notes)),
  ])
  expect(results).toEqual([LIMIT, LIMIT, AT_ONCE_BYTES_MAX])
  expect(notes.filter((note) => !note.startsWith('small'))).toEqual([
    'first large begins',
    'first large ends',
    'second large begins',
    'second large ends',
  ])
  expect(notes.indexOf('small ends')).toBeLessThan(notes.indexOf('second large begins'))
})

test('fails a task that exceeds the limit, and does not retry other errors', async () => {
  await expect(withinLimit(LIMIT, workOf('too large', LIMIT + 1, []))).rejects.toThrow('for a test')
  await expect(withinLimit(100, workOf('too large', 101, []))).rejects.toThrow('for a test')
  const damaged = () => {
    throw new DecompressionError('corrupt', 'gzip', 'damaged')
  }
  expect(() => withinLimit(LIMIT, damaged)).toThrow('damaged')
})

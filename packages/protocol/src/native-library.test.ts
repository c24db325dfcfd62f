import { expect, test } from 'vitest'
import { isMissingLibrary, requireLibrary, requireNative } from './native-library.ts'

test('loads an installed library', () => {
  expect(typeof requireLibrary<{ crc32c: unknown }>('@node-rs/crc32').crc32c).toBe('function')
})

test('distinguishes a missing library from a broken one', () => {
  let thrown: unknown
  try {
    requireLibrary('@ottla/no-such-library')
  } catch (error) {
    thrown = error
  }
  expect(isMissingLibrary(thrown)).toBe(true)
  expect(isMissingLibrary(new Error('Cannot find native binding. npm has a bug'))).toBe(true)
  expect(isMissingLibrary(new TypeError('x is not a function'))).toBe(false)
})

test('replaces a missing library with a fallback that is created once', () => {
  const made: object[] = []
  const standIn = () => {
    const library = {}
    made.push(library)
    return library
  }
  expect(requireNative('@ottla/no-such-library', standIn)).toBe(requireNative('@ottla/no-such-library', standIn))
  expect(made).toHaveLength(1)
  expect(requireNative('@node-rs/crc32', standIn)).toHaveProperty('crc32c')
})

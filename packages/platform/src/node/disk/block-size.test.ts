import { statfsSync } from 'node:fs'
import { expect, it } from 'vitest'
import { koffiPath } from '../libc.ts'
import { findBlockBytes } from './block-size.ts'

it('counts blocks in fragments, not in the size of a transfer', () => {
  expect(findBlockBytes('/', { bsize: 2 ** 20, frsize: 4096 })).toBe(4096)
  expect(findBlockBytes('/absent/path', { bsize: 2 ** 17 })).toBe(2 ** 17)
})

it.runIf(koffiPath())('asks the system for the fragment size if Node omits it', () => {
  expect(findBlockBytes('/proc', { bsize: 2 ** 20 })).toBe(statfsSync('/proc').bsize)
})

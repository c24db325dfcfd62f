import { expect, it } from 'vitest'
import { canTrace } from './trace.ts'

it.skipIf(process.platform === 'win32')('sees the modules that this version of Node.js loads', () => {
  expect(canTrace()).toBe(true)
})

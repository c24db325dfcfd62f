// @module-tag end-to-end
import { expect, test } from 'vitest'
import { growFromOne } from './grow.ts'

test('a single node grows into a cluster and hands over its controller role', async () => {
  expect(await growFromOne()).toEqual({ topics: 5 })
})

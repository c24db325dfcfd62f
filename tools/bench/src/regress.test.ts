// @module-tag tools
import { expect, test } from 'vitest'
import { benchRegress, judge } from './regress.ts'

test.each([
  ['a steady loss', [125, 126, 124], true],
  ['a loss within the least noise', [105, 105, 105], false],
  ['a loss within the noise of its rounds', [125, 160, 90], false],
  ['a large loss despite noise', [200, 300, 150], true],
  ['a gain', [50, 51, 52], false],
  ['a round that the peer lacks', [100, 100, 100, 100], true],
])('judges %s', (_name, costs, hasLost) => {
  expect(judge(costs, [100, 100, 100]).hasLost).toBe(hasLost)
})

test('does not let one disturbed round among five hide a loss', () => {
  expect(judge([125, 126, 124, 125, 125], [100, 100, 100, 300, 100]).hasLost).toBe(true)
})

test('rejects a peer that is not a checkout', async () => {
  await expect(benchRegress({ peer: 'kafka', rounds: 3 }, () => {})).rejects.toThrow('must be a built checkout')
})

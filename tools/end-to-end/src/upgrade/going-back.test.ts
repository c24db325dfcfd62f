// @module-tag end-to-end
// @module-tag long
import { expect, test } from 'vitest'
import { goBackAndForward } from './going-back.ts'

// The first run builds the releases from the git history.
test('a node goes back to each release and forward again without losing anything', { timeout: 1_800_000 }, async () => {
  const lines: string[] = []
  await goBackAndForward((line) => lines.push(line))
  expect(lines.filter((line) => line.endsWith('nothing is lost'))).toHaveLength(19)
})

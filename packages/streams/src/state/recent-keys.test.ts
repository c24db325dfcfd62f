import { expect, test } from 'vitest'
import { recentRowKey, recentWindowRowKey } from './recent-keys.ts'
import { windowRowKey } from './time-key.ts'

test('keys that share a slot are not mixed up', () => {
  const wrong: string[] = []
  for (let length = 0; length <= 14; length++) {
    for (let change = 0; change < 256 * Math.max(1, length); change++) {
      const bytes = Buffer.alloc(length)
      bytes[change >> 8] = change
      const key = bytes.toString('latin1')
      const isRight = (startMs: number) => recentWindowRowKey(key, startMs) === windowRowKey(key, startMs)
      if (recentRowKey(bytes) !== key || ![0, 2 ** 32, 0].every(isRight)) wrong.push(bytes.toString('hex'))
    }
  }
  expect(wrong).toEqual([])
})

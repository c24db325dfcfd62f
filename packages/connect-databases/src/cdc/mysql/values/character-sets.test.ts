import { expect, it } from 'vitest'
import { loadCharacterSets, textDecoder } from './character-sets.ts'

it.each([
  ['koi8u', [0xae], '╝'],
  ['gb18030', [0xa6, 0xde], '\ue792'],
])('decodes %s without the changes that web browsers have made to it', async (charset, bytes, expected) => {
  await loadCharacterSets()
  expect(textDecoder(charset)(Buffer.from(bytes), 0, bytes.length)).toBe(expected)
})

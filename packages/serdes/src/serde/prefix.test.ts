import { expect, it } from 'vitest'
import { PrefixedWriter } from './prefix.ts'

it('writes strings completely across slabs, and keeps earlier results', () => {
  const output = new PrefixedWriter()
  const texts = [0, 1, 9000, 21_845, 70_000].flatMap((count) => ['a', '€', '😀'].map((one) => one.repeat(count)))
  const results = texts.map((text) => output.text(Buffer.from('id'), text))
  expect(results.map(String)).toEqual(texts.map((text) => `id${text}`))
})

import { expect, it } from 'vitest'
import { MetadataTags } from './field.ts'

it.each([
  ['shop.Order.email', true],
  ['shop.Order.*', true],
  ['shop.*.email', true],
  ['*.email', false],
  ['**.email', true],
  ['**', true],
  ['shop.Order.e?ail', true],
  ['shop?Order.email', false],
  ['shop.Order', false],
  ['*a'.repeat(5000), false],
])('finds the tags of shop.Order.email under %.20s: %j', (pattern, isFound) => {
  const tags = new MetadataTags({ [pattern]: ['PII'] })
  expect([...tags.of('shop.Order.email', ['OWN'])]).toEqual(isFound ? ['OWN', 'PII'] : ['OWN'])
})

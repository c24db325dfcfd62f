import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { connectorsPage } from './connect-page.ts'

it('gives each connector the settings and defaults that the reference lists', { tags: 'slow' }, () => {
  expect(connectorsPage()).toBe(readFileSync(new URL('../../../docs/reference/connectors.md', import.meta.url), 'utf8'))
})

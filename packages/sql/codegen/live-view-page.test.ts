import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { formatLiveViewPage, PAGE_PATH } from './live-view-page.ts'

it('has the current reference page of the SQL of live views', () => {
  const page = readFileSync(new URL(`../../../${PAGE_PATH}`, import.meta.url), 'utf8')
  expect(page, 'run pnpm generate').toBe(formatLiveViewPage())
})

import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { formatFunctionsPage, PAGE_PATH } from './functions-page.ts'

it('has the current reference page of the functions', () => {
  const page = readFileSync(new URL(`../../../${PAGE_PATH}`, import.meta.url), 'utf8')
  expect(page, 'run pnpm generate').toBe(formatFunctionsPage())
})

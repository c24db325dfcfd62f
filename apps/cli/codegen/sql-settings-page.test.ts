import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { sqlSettingsPage } from './sql-settings-page.ts'

test('the SQL settings and metrics are the documented ones', () => {
  const page = readFileSync(new URL('../../../docs/reference/sql-settings.md', import.meta.url), 'utf8')
  expect(page, 'run pnpm generate').toContain(sqlSettingsPage())
})

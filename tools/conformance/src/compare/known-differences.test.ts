// @module-tag conformance
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { expect, it } from 'vitest'
import { knownDifferences, knownReasonFor } from './known-differences.ts'

const page = readFileSync(join(workspaceFolder(), 'docs/migrate/differences.md'), 'utf8')

it('documents each known difference', () => {
  for (const { title } of knownDifferences) expect(page).toContain(`\n| ${title} |`)
})

it('treats a step as known only if all its differences are known', () => {
  const step = { name: 'plain v3', apiKey: 18, version: 3, outcome: { kind: 'taken' } } as const
  const meant = { path: 'apiKeys.8', expected: {}, found: undefined }
  const other = { path: 'errorCode', expected: 'NONE', found: 'INVALID_REQUEST' }
  const caseName = 'connection: ApiVersions, every version'
  expect(knownReasonFor(caseName, step, [meant])).toBe('APIs that are not served')
  expect(knownReasonFor(caseName, step, [meant, other])).toBeUndefined()
  expect(knownReasonFor('fetch: sizes', step, [{ path: '', expected: 'silence', found: {} }])).toBe('Silence')
})

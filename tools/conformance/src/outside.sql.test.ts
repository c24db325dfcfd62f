// @module-tag outside
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parseCase } from './sql/case.ts'
import { runQueryCase } from './sql/query-case.ts'

const outside = process.env.OTTLA_TEST_OUTSIDE ?? ''
const directory = join(outside, 'sql/cases')
const files = outside === '' ? ['all files'] : readdirSync(directory).filter((name) => !name.startsWith('rest-'))

/** Ottla rejects these statements too, but reports another of their mistakes. */
const OTHER_CAUSES = [
  'group-by rejects window bounds in projection',
  'Should fail on unknown qualifier -- right join attribute',
  'timestamp with column that does not exist should throw exception',
]

// `conformance sql` runs the cases in child processes, which `pnpm mutate` cannot change.
describe.skipIf(outside === '')("ksqlDB's cases without a server (needs --outside DIR)", () => {
  test.each(files)('%s', async (file) => {
    for (const line of readFileSync(join(directory, file), 'utf8').trim().split('\n')) {
      const sqlCase = parseCase(line)
      const { outcome, detail } = await runQueryCase(sqlCase)
      const expected = OTHER_CAUSES.includes(sqlCase.name) ? ['other-cause'] : ['agrees', 'intended']
      expect(expected, `${sqlCase.name}: ${detail}`).toContain(outcome)
    }
  })
})

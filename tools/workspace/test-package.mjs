/**
 * The `test` script of every package. Runs vitest on the current folder and writes a report for `npm test` to
 * summarize.
 */
import { join, relative, sep } from 'node:path'
import { REPORT_FILE } from './test-report.mjs'
import { root, run } from './workspace.mjs'

const folder = process.cwd()
process.exitCode = await run(
  join(root, 'node_modules', '.bin', 'vitest'),
  [
    'run',
    // With the slash, `packages/connect` does not also select `packages/connect-mirror`.
    `${relative(root, folder).replaceAll(sep, '/')}/`,
    '--reporter=minimal',
    `--reporter=${join(import.meta.dirname, 'test-report.mjs')}`,
    ...process.argv.slice(2),
  ],
  { env: { ...process.env, OTTLA_TEST_REPORT: join(folder, REPORT_FILE) } },
)

/**
 * `npm test`, `pnpm verify` and CI: install, build, check and test. Every step runs even if an earlier one failed, so that
 * one run reports all problems. turbo skips the members that have not changed since they last passed. The last line counts
 * the tests.
 *
 * With arguments, it builds and passes them to vitest.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { delimiter, join } from 'node:path'
import { TestSummary } from './test-summary.mjs'
import { buildProgram, hashOf, install, pnpmCommand, requireNode, root, run, runQuietly } from './workspace.mjs'

requireNode()
process.env.TURBO_TELEMETRY_DISABLED = '1'
process.env.TURBO_NO_UPDATE_NOTIFIER = '1'
process.env.DO_NOT_TRACK = '1'
process.env.NX_DAEMON = 'false'

const bin = (name) => join(root, 'node_modules', '.bin', name)
const vitestArguments = process.argv.slice(2)

await install()
await buildProgram()
if (vitestArguments.length > 0) process.exit(await run(bin('vitest'), ['run', ...vitestArguments]))

// turbo runs scripts with the pnpm on the PATH, and `pnpm exec` puts it there.
const [pnpm, ...pnpmArguments] = pnpmCommand()
const turboTest = [
  ...pnpmArguments,
  ...['exec', 'turbo', 'run', 'test', '--continue=always', '--output-logs=errors-only', '--log-order=grouped'],
]
const failedSteps = []

// One incremental build of the whole workspace is several times faster than `turbo run check`, which starts tsc for each member.
const checkingTypes = step('types', bin('tsc'), ['-b'])
// tsc uses only one core, so the other checks run beside it.
await step('lint', bin('biome'), ['check', '--diagnostic-level=warn', '.'])
await step('layers', bin('turbo'), ['boundaries', '--no-color'])
await step('tidy', process.execPath, [join('tools', 'tidy', 'bin', 'tidy.js')])
await checkingTypes

// The cache holds resolved import paths, which would be stale in a later run if files had moved.
const moduleCache = join(root, 'node_modules', '.cache', 'ottla', 'vitest-modules')
rmSync(moduleCache, { recursive: true, force: true })

const summary = new TestSummary()
const timer = setInterval(() => summary.printNewReports(), 500)
const env = { ...process.env, OTTLA_TEST_MACHINE: describeMachine(), VITEST_MODULE_CACHE: moduleCache }
const testCodes = await Promise.all([
  // The tools' tests are the longest and often wait for other processes. In one run, turbo would start them last.
  runQuietly(pnpm, [...turboTest, '--filter=./tools/*', '--concurrency=2'], { env }),
  // Several members run at once, and every further worker of a member would load and compile the same modules again.
  runQuietly(pnpm, [...turboTest, '--filter=!./tools/*', '--concurrency=4'], {
    env: { VITEST_MAX_WORKERS: String(Math.ceil(availableParallelism() / 3)), ...env },
  }),
])
clearInterval(timer)
summary.printNewReports()
for (const member of summary.pending) failedSteps.push(`${member} (no test report)`)
if (testCodes.some((code) => code !== 0) && summary.total.failed === 0 && summary.pending.size === 0)
  failedSteps.push('tests')

const { passed, failed, skipped } = summary.total
// CI services often keep only the end of a long log.
for (const failure of summary.failures.slice(0, 20)) console.log(`failed: ${failure}`)
if (failedSteps.length > 0) console.log(`failed: ${failedSteps.join(', ')}`)
// A failed step counts as one failure, so that the closing line never looks better than the run was.
console.log(`${passed} passed, ${failed + failedSteps.length} failed, ${skipped} skipped`)
process.exitCode = failed + failedSteps.length > 0 ? 1 : 0

async function step(name, command, args) {
  const startedMs = performance.now()
  const code = await runQuietly(command, args)
  console.log(`${code === 0 ? 'ok' : 'FAILED'}  ${name} (${((performance.now() - startedMs) / 1000).toFixed(0)} s)`)
  if (code !== 0) failedSteps.push(name)
}

/**
 * Describes the machine for the test cache key, so that tests rerun if Node changes or an optional program is
 * installed.
 */
function describeMachine() {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/usr/lib/python3/dist-packages']
  const programs = folders
    .filter((folder) => !folder.includes('node_modules') && existsSync(folder))
    .flatMap((folder) => readdirSync(folder))
  return hashOf([[process.version, [...new Set(programs)].sort().join()]])
}

/**
 * `npm test` and, with `--second-tier`, `npm run test:all`. Installs and compiles the workspace, and then passes control to
 * the compiled `src/tiers/main.ts`.
 *
 * With other arguments, `npm test` builds the CLI and passes them to vitest.
 */
import { dirname } from 'node:path'
import * as workspace from './workspace.mjs'

const { bin, bundleProgram, install, memberFiles, requireNode, run, runQuietly } = workspace

requireNode()
process.env.TURBO_TELEMETRY_DISABLED = '1'
process.env.TURBO_NO_UPDATE_NOTIFIER = '1'
process.env.DO_NOT_TRACK = '1'
process.env.NX_DAEMON = 'false'

const args = process.argv.slice(2)
await install()
if (args.length > 0 && !['--second-tier', '--all'].includes(args[0])) {
  await bundleProgram()
  process.exit(await run(bin('vitest'), ['run', ...args]))
}

// Further checkers would each resolve the same types again. tsc already builds several packages at once. GOGC
// makes it collect garbage less often.
const compiling = runQuietly(bin('tsc'), ['-b', '--checkers', '1'], { env: { GOGC: '400', ...process.env } })
const [typesCode] = await Promise.all([compiling, bundleProgram()])
console.log(`${typesCode === 0 ? 'ok' : 'FAILED'}  types`)
// tsc writes its output even if there are type errors, so one run reports all problems.
const { main } = await import('./dist/tiers/main.js')
const members = memberFiles('package.json').map(dirname)
process.exitCode = await main(args, { ...workspace, members, failedSteps: typesCode === 0 ? [] : ['types'] })

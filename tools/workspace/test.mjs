/**
 * `npm test`, `npm run test:all` (`--second-tier`) and `npm run test:release` (`--release`). Installs and compiles the
 * workspace, and then passes control to the compiled `src/tiers/main.ts`.
 *
 * With other arguments, `npm test` builds the CLI and passes them to vitest.
 */
import { dirname, join } from 'node:path'
import * as workspace from './workspace.mjs'

const { bin, bundleProgram, compile, install, memberFiles, requireNode, run, showProgress } = workspace

requireNode()
process.env.TURBO_TELEMETRY_DISABLED = '1'
process.env.TURBO_NO_UPDATE_NOTIFIER = '1'
process.env.DO_NOT_TRACK = '1'
process.env.NX_DAEMON = 'false'
// tsc and esbuild, which many tests and checks run, are Go programs. This makes them collect garbage less often.
process.env.GOGC ??= '400'
// A run inside another run checks the builds itself.
delete process.env.OTTLA_TEST_BUILT
// `npm run` passes this repository's setting on, but the projects that tests install must have npm's default, as a user's has.
delete process.env.npm_config_engine_strict

const args = process.argv.slice(2)
if (['--help', '-h'].includes(args[0])) {
  console.log(`npm test                       run the checks, and the quick tests whose inputs have changed
npm test -- --all              run the checks, and all quick tests; the default if CI is set
npm test -- --continue         reuse results even if CI is set
npm test -- PATH [-t TITLE]    run the matching tests of any tier; takes vitest's options
npm run test:all -- --help     list the suites of the second tier
npm run test:release -- --help list the suites of the release tier`)
  process.exit(0)
}
await install()
const installedMs = Date.now()
if (args.length > 0 && !['--second-tier', '--release', '--all', '--continue'].includes(args[0])) {
  await bundleProgram()
  process.exit(await run(bin('vitest'), ['run', ...args]))
}

// A wrong suite name and --help must not wait for the compiler, which takes a minute on a fresh clone.
const { build } = await import('esbuild')
const entryPoints = [join(import.meta.dirname, 'src/tiers/options.ts')]
const { outputFiles } = await build({ entryPoints, bundle: true, platform: 'node', format: 'esm', write: false })
const { readOptions } = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`)
const options = readOptions(args)
if (typeof options === 'number') process.exit(options)

// Further checkers would each resolve the same types again. tsc already builds several packages at once.
const compiling = compile([], ['--checkers', '1'])
await bundleProgram()
const typesCode = await showProgress('Compiling the workspace', () => compiling)
console.log(`${typesCode === 0 ? 'ok' : 'FAILED'}  types`)
// tsc writes its output even if there are type errors, so one run reports all problems.
const { main } = await import('./dist/tiers/main.js')
process.exitCode = await main(options, {
  ...workspace,
  members: memberFiles('package.json').map(dirname),
  installedMs,
  failedSteps: typesCode === 0 ? [] : ['types'],
})

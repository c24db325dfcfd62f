/** The `test` script of every package. Runs vitest on the current folder, with the tests of both tiers. */
import { relative, sep } from 'node:path'
import { bin, root, run } from './workspace.mjs'

// With the slash, `packages/connect` does not also select `packages/connect-mirror`.
const folder = `${relative(root, process.cwd()).replaceAll(sep, '/')}/`
process.exitCode = await run(bin('vitest'), ['run', folder, ...process.argv.slice(2)])

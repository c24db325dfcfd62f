/**
 * `npm run setup`: installs the whole workspace, and builds the CLI, the client and the named directories of `packages/`,
 * so that an example can run.
 */
import { join } from 'node:path'
import { bundleProgram, compile, install, requireNode } from './workspace.mjs'

requireNode()
await install()
await bundleProgram()
const libraries = ['client', ...process.argv.slice(2)].map((name) => join('packages', name))
process.exitCode = await compile(libraries)

/** Installs the workspace, and builds the CLI and the named directories of `packages/`, so that an example can run. */
import { join } from 'node:path'
import { buildProgram, install, requireNode, root, run } from './workspace.mjs'

requireNode()
await install()
await buildProgram()
const libraries = process.argv.slice(2).map((name) => join('packages', name))
process.exitCode = await run(join(root, 'node_modules', '.bin', 'tsc'), ['-b', ...libraries])

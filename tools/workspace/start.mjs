/**
 * `npm start`: runs a broker on 127.0.0.1:9092 with its data in ./data. Arguments after `--` go to `ottla broker
 * start`. If the build is current, the CLI runs in this process, without a package manager or a second Node process.
 */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { bundleProgram, install, isUpToDate, requireNode, root } from './workspace.mjs'

requireNode()
const isFresh = !isUpToDate()
if (isFresh) {
  await install({ isForProgram: true })
  await bundleProgram()
}
// Exclude installation time from the startup time that the broker reports.
if (isFresh) performance.mark('ottla:launch')
const program = join(root, 'apps', 'cli', 'bin', 'ottla.js')
process.argv = [process.argv[0], program, 'broker', 'start', ...process.argv.slice(2)]
await import(pathToFileURL(program).href)

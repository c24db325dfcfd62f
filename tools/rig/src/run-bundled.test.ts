// @module-tag tools
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { runProgram } from './child-program.ts'
import { workspaceFolder } from './workspace.ts'

it('builds again if a source was saved after the bundler had read it', async () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-tool-')))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const source = join(folder, 'src/main.ts')
  mkdirSync(join(folder, 'src'))
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(source, 'export const main = () => 3')
  const bundler = pathToFileURL(join(workspaceFolder(), 'tools/rig/bin/run-bundled.js')).href
  // The bundler creates dist between reading the sources and writing the bundle.
  const script = `
    import fs from 'node:fs'
    import { syncBuiltinESMExports } from 'node:module'
    const { mkdirSync } = fs
    fs.mkdirSync = (...args) => (fs.writeFileSync(${JSON.stringify(source)}, 'export const main = () => 4'), mkdirSync(...args))
    syncBuiltinESMExports()
    await (await import(${JSON.stringify(bundler)})).runBundled(${JSON.stringify(folder)}, 'src/main.ts')`
  const run = async () => (await runProgram(process.execPath, ['--input-type=module', '--eval', script])).code
  expect([await run(), await run()]).toEqual([3, 4])
})

import { existsSync } from 'node:fs'
import { build } from 'esbuild'
import { expect, test } from 'vitest'
import { runProgram } from './child-program.ts'

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
])('removes the directory on %s', async (signal, exitCode) => {
  const contents = `
    import { writeFileSync, writeSync } from 'node:fs'
    import { makeTemporaryFolder } from './temporary-folder.ts'
    const folder = makeTemporaryFolder('ottla-rig-test-')
    writeFileSync(folder + '/data', 'records')
    writeSync(1, folder)
    process.kill(process.pid, '${signal}')
    setInterval(() => {}, 60_000)`
  const stdin = { contents, resolveDir: import.meta.dirname }
  const { outputFiles } = await build({ stdin, bundle: true, platform: 'node', write: false })
  const { code, stdout } = await runProgram(process.execPath, ['-e', outputFiles[0]!.text])
  expect(stdout.toString()).toContain('ottla-rig-test-')
  expect([code, existsSync(stdout.toString())]).toEqual([exitCode, false])
})

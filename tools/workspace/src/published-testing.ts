import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { addFromClone, npmInstall } from './published-package.ts'

const beside = 'vitest@5 jest@30 mocha@11 bun@1 kafkajs@2 typescript@5.9 @types/node@26 @types/jest@30'.split(' ')
const tsc = 'tsc --noEmit --strict --target es2022 --lib esnext,dom'

/**
 * The command for each test runner. Each must exit by itself, which proves that a closed broker leaves no timer or
 * socket open.
 */
const runs: Readonly<Record<string, string>> = {
  vitest: 'vitest run in-vitest',
  'vitest in a VM context': 'vitest run in-vitest --pool=vmForks',
  jest: 'jest --testMatch **/in-jest.cjs',
  mocha: 'mocha in-mocha.cjs',
  'node:test': 'node --test in-node.mjs',
  Bun: 'bun test ./in-bun.ts',
  'types with vitest': `${tsc} --module nodenext --types node in-vitest.test.mts`,
  'types with jest': `${tsc} --module commonjs --esModuleInterop --moduleResolution node10 --types node,jest jest-types.ts`,
}

/** Installs `@ottla/testing` as a user does, and runs a suite under each runner. With `--keep`, the project stays. */
export async function main(args: readonly string[]): Promise<number> {
  const project = mkdtempSync(join(tmpdir(), 'ottla-published-testing-'))
  let exitCode = 0
  try {
    cpSync(join(workspaceFolder(), 'tools/workspace/testdata/published-testing'), project, { recursive: true })
    await addFromClone(project, ['@ottla/testing'])
    await npmInstall(project, beside)
    for (const [name, line] of Object.entries(runs)) {
      const [program = '', ...words] = line.split(' ')
      const file = program === 'node' ? process.execPath : join(project, 'node_modules/.bin', program)
      const { code, stdout, stderr } = await runProgram(file, words, { cwd: project, timeoutMs: 120_000 }).catch(
        (error: Error) => ({ code: 1, stdout: '', stderr: error.message }),
      )
      console.log(code === 0 ? `ok      ${name}` : `FAILED  ${name}\n${stdout}${stderr}`)
      if (code !== 0) exitCode = 1
    }
  } finally {
    if (args.includes('--keep')) console.log(`the project is in ${project}`)
    else rmSync(project, { recursive: true, force: true })
  }
  return exitCode
}

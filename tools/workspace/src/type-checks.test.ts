// @module-tag tools
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, test } from 'vitest'

const timeout = 900_000

test.for([
  // The build leaves the test files out. Some of them assert types, with `expectTypeOf` or an expected error.
  { title: 'the test files have no type errors', tool: 'tsc', args: ['-p', 'tsconfig.tests.json', '--checkers', '1'] },
  {
    title: 'the lint rules that infer types find nothing',
    tool: 'biome',
    args: ['lint', '--config-path=biome.types.jsonc', '--diagnostic-level=warn', '.'],
  },
])('$title', { timeout }, async ({ tool, args }) => {
  const cwd = workspaceFolder()
  const { code, stdout, stderr } = await runProgram(join(cwd, 'node_modules/.bin', tool), args, {
    cwd,
    timeoutMs: timeout,
  })
  expect(code, `${stdout}${stderr}`).toBe(0)
})

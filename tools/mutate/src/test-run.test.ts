// @module-tag tools
// @module-tag long
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, it } from 'vitest'
import { TestRun } from './test-run.ts'
import type { Mutation } from './typed-source.ts'

const path = join(workspaceFolder(), 'packages/broker/src/replica/leader-state.ts')
const source = readFileSync(path, 'utf8')

function replace(old: string, text: string): Mutation {
  const start = source.indexOf(old)
  const range = { start, end: start + old.length }
  return { path, source, ...range, text, shown: text, unit: { ...range, kind: 'expression' } }
}

it('reports which mutations the tests detect, including infinite loops, without modifying the file', async () => {
  const loop = replace('Math.min', '() => { for (;;); }')
  const wrong = replace('Math.min', 'Math.max')
  const same = replace('Math.min', ' Math.min')
  const rejecting = replace('Math.min', 'Promise.reject(), Math.min')
  const run = await TestRun.open(workspaceFolder(), [loop, wrong, same, rejecting])
  try {
    const paths = await run.findFiles(['replica/leader-state.test.ts'])
    expect(paths).toHaveLength(1)
    const file = await run.survey(paths[0]!)
    const reaching = file.tests.filter(({ reached }) => reached.has(loop))
    expect(reaching.length).toBeGreaterThan(1)
    expect([await run.findFailed(file, reaching, [loop]), run.hasHung]).toEqual([[reaching[0]], true])
    const patient = { ...file, overheadMs: 60_000 }
    expect(await run.findFailed(patient, file.tests, [wrong])).toHaveLength(1)
    expect([await run.findFailed(patient, file.tests, [rejecting]), run.hasHung]).toEqual([[reaching[0]], false])
    expect(await run.findFailed(patient, file.tests, [same])).toEqual([])
    expect(await run.findFailed(patient, file.tests, [])).toEqual([])
    expect(readFileSync(path, 'utf8')).toBe(source)
  } finally {
    await run.close()
  }
})

it('the command finds the test beside a file, and tries a sample of its mutations', async () => {
  const args = ['tools/mutate/bin/mutate.js', 'packages/broker/src/tiered/follower-chase.ts', '--total', '2']
  const { stdout, stderr } = await runProgram(process.execPath, args, { cwd: workspaceFolder(), timeoutMs: 300_000 })
  expect(String(stdout), String(stderr)).toBe('2 of 2 mutations detected\n')
})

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
  const entry = { position: source.indexOf('let committed'), isStatement: true }
  return { path, source, start, end: start + old.length, text, shown: text, entry }
}

it('reports which mutations the tests detect, including infinite loops, without modifying the file', async () => {
  const run = await TestRun.open(workspaceFolder(), { slackMs: 500 })
  try {
    const loop = replace('let committed', 'for (;;);\n    let committed')
    const paths = await run.findFiles(['replica/leader-state.test.ts'])
    expect(paths).toHaveLength(1)
    const file = await run.survey(paths[0]!, [loop])
    const reaching = file.tests.filter(({ reached }) => reached.has(loop))
    expect(reaching.length).toBeGreaterThan(0)
    expect(await run.findFailed(file, reaching, [loop])).toEqual(reaching)
    const patient = { ...file, overheadMs: 60_000 }
    expect(await run.findFailed(patient, file.tests, [replace('Math.min', 'Math.max')])).toHaveLength(1)
    expect(await run.findFailed(patient, file.tests, [replace('Math.min', ' Math.min')])).toEqual([])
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

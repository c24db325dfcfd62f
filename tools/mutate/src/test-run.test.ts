import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { expect, it } from 'vitest'
import { TestRun } from './test-run.ts'

it('reports which mutations the tests detect, including infinite loops, without modifying the file', async () => {
  const path = join(workspaceFolder(), 'packages/broker/src/replica/leader-state.ts')
  const text = readFileSync(path, 'utf8')
  const run = await TestRun.open(workspaceFolder(), path, ['replica/leader-state.test.ts'], { slackMs: 500 })
  try {
    expect(run.testCount).toBe(1)
    expect(await run.rehearse()).toBeUndefined()
    expect(await run.notices(text.replace('Math.min', 'Math.max'))).toBe(true)
    expect(await run.notices(`${text}\n`)).toBe(false)
    expect(await run.notices(text.replace('let committed', 'for (;;);\n    let committed'))).toBe(true)
    expect(await run.notices(undefined)).toBe(false)
    expect(readFileSync(path, 'utf8')).toBe(text)
  } finally {
    await run.close()
  }
})

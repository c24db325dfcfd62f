// @module-tag tools
import { readFileSync } from 'node:fs'
import type { Client } from '@ottla/client'
import { AppProcess } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import type { OutputCheck } from './output-check.ts'
import { TimedQuery, takeTurns } from './turns.ts'

const onLinux = test.runIf(process.platform === 'linux')
const isSuspended = (app: AppProcess) => /^State:\s+T/m.test(readFileSync(`/proc/${app.pid}/status`, 'utf8'))

/** Starts an idle engine whose output topic has as many records as `countOutput` returns. */
async function startEngine(countOutput: (app: AppProcess) => number) {
  const app = new AppProcess('the engine', process.execPath, ['-e', 'console.log("up"); setInterval(() => {}, 1e6)'])
  onTestFinished(() => app.kill())
  await app.printed(/up/, 60_000)
  const client = { admin: { partitions: { offsetsAt: async () => [countOutput(app), 0, 0, 0] } } }
  return { app, timed: new TimedQuery(app, client as unknown as Client, 'out') }
}

test('rotates among the unfinished generators, and returns their results in order', async () => {
  let order = ''
  async function* work(name: string, turnCount: number): AsyncGenerator<undefined, string> {
    for (let turn = 1; turn < turnCount; turn++) {
      order += name
      yield
    }
    order += name
    return name
  }
  expect(await takeTurns([work('a', 3), work('b', 1), work('c', 2)])).toEqual(['a', 'b', 'c'])
  expect(order).toBe('abcaca')
})

onLinux('suspends an engine outside its turns, and checks each part of its output once it is complete', async () => {
  let count = 0
  let total = 7
  const { app, timed } = await startEngine((running) => {
    expect(isSuspended(running)).toBe(false)
    count = Math.min(total, count + 1)
    return count
  })
  const checked: string[] = []
  const check: OutputCheck = async ({ starts, ends }) => {
    await expect.poll(() => isSuspended(app), { timeout: 30_000 }).toBe(true)
    checked.push(`${starts[0]} to ${ends[0]}`)
    if (ends[0] !== 7) return undefined
    total = 9
    return 'it has 7 of 9 results'
  }
  await takeTurns([timed.turns(check)])
  total = 10
  await takeTurns([timed.turns(check)])
  expect(checked).toEqual(['0 to 7', '0 to 9', '9 to 10'])
  expect(isSuspended(app)).toBe(false)
})

test('names the engine that wrote a wrong result', async () => {
  const { timed } = await startEngine(() => 1)
  const turns = timed.turns(() => Promise.reject(new Error('1 instead of 2')))
  await expect(takeTurns([turns])).rejects.toThrow('the engine wrote a wrong result: 1 instead of 2')
})

test('fails if an engine has exited', async () => {
  const { app, timed } = await startEngine(() => 1)
  await app.kill()
  await expect(takeTurns([timed.turns(async () => undefined)])).rejects.toThrow('exited unexpectedly with SIGKILL')
})

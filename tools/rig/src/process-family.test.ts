import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { ProcessFamily } from './process-family.ts'

it.runIf(process.platform === 'linux')('ends a server that was started with an empty environment', async () => {
  const family = new ProcessFamily()
  const server = JSON.stringify('console.log(String(process.pid)); setInterval(() => {}, 1000)')
  const script = `child_process.spawn(process.execPath, ['--eval', ${server}], { env: {}, stdio: 'inherit' })`
  const step = spawn(process.execPath, ['--eval', script], { env: family.env })
  const serverId = Number.parseInt(String(await once(step.stdout, 'data')), 10)
  onTestFinished(() => void (step.stdout.closed || process.kill(serverId)))
  family.kill('SIGKILL')
  // The server shares the step's output, which therefore closes only when both have ended.
  expect(await once(step, 'close')).toEqual([null, 'SIGKILL'])
})

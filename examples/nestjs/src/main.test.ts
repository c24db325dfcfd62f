// @module-tag end-to-end
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'

const run = promisify(execFile)
const examples = join(import.meta.dirname, '../..')
let broker: DiskBroker
let service: ChildProcess | undefined

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterEach(() => service?.kill())
afterAll(() => broker.stop())

// Run the compiled programs with plain Node, as users do.
it('has NestJS 11 ask a service and tell it of an event', { tags: 'long' }, () => runExample('nestjs'))
it('has NestJS 12 ask a service and tell it of an event', () => runExample('nestjs-12'))

async function runExample(example: string): Promise<void> {
  const folder = join(examples, example)
  await run('npm', ['run', 'build'], { cwd: folder })
  let output = ''
  service = spawn(process.execPath, ['dist/main.js', broker.bootstrap], { cwd: folder })
  for (const stream of [service.stdout!, service.stderr!]) stream.on('data', (chunk) => (output += chunk))
  await vi.waitFor(() => expect(output).toContain('successfully started'), { timeout: 60_000 })
  const { stdout } = await run(process.execPath, ['dist/shop.js', broker.bootstrap], { cwd: folder, timeout: 60_000 })
  expect(stdout).toContain('ann owes 7')
  await vi.waitFor(() => expect(output).toContain('ann has paid, says orders.paid'), { timeout: 60_000 })
  const ended = new Promise((resolve) => service!.on('exit', resolve))
  service.kill('SIGTERM')
  await ended
  expect(output).not.toMatch(/error/i)
}

// @module-tag end-to-end
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePortRange, ottla } from '@ottla/rig'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { OttlaCommand } from './ottla-command.ts'

let folder: string
let port: number
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-dev-'))
  await ottla().prepare({ folder, ports: [], settings: {} })
  // The three brokers use consecutive ports, and their controllers use those ports plus 100.
  port = await freePortRange(103)
})
afterAll(async () => {
  await dev('down', '--delete')
  rmSync(folder, { recursive: true, force: true })
})

async function run(...args: string[]): Promise<{ code: number | null; output: string; errors: string }> {
  const command = new OttlaCommand(...args)
  const code = await command.exitCode()
  return { code, output: command.output, errors: command.errors }
}

const dev = (...args: string[]) => run('dev', ...args, '--folder', join(folder, 'cluster'))

async function brokers(): Promise<{ broker: number; state: string; pid: number }[]> {
  return JSON.parse((await dev('status', '-o', 'json')).output)
}

it('starts a cluster that survives a killed broker, a killed supervisor and a restart', async () => {
  const bootstrap = [0, 1, 2].map((more) => `127.0.0.1:${port + more}`)
  const started = await dev('up', '-n', '3', '--port', String(port))
  expect(started).toMatchObject({ code: 0, errors: '' })
  expect(started.output).toContain(`3 brokers run\nconnect to    ${bootstrap.join()}\n`)
  expect(await run('topics', 'create', 'orders', '-b', bootstrap[0]!)).toMatchObject({ code: 0 })
  const writer = new OttlaCommand('produce', 'orders', '-b', bootstrap[0]!)
  writer.type('kept\n')
  writer.endInput()
  expect(await writer.exitCode()).toBe(0)

  expect((await dev('up')).output).toMatch(/^the cluster is already running\nconnect to /)
  expect((await dev('up', '-n', '5')).errors).toMatch(/^ottla: the cluster runs with 3 brokers/)

  const before = await brokers()
  process.kill(before[1]!.pid, 'SIGKILL')
  await vi.waitFor(async () => {
    const [, second] = await brokers()
    expect(second).toMatchObject({ state: 'running', restarts: 1 })
    expect(second!.pid).not.toBe(before[1]!.pid)
  }, 240_000)

  process.kill(Number(readFileSync(join(folder, 'cluster', '.lock'), 'utf8').split(' ')[0]), 'SIGKILL')
  expect(await dev('status')).toMatchObject({ code: 1, errors: expect.stringContaining('ottla dev up starts it') })
  expect(await dev('up')).toMatchObject({ code: 0 })
  const read = await run('consume', 'orders', '--from', 'earliest', '--exit-at-end', '-b', bootstrap[2]!)
  expect(read, read.errors).toMatchObject({ code: 0, output: 'kept\n' })

  expect((await dev('down')).output).toMatch(/^the cluster has stopped\nits data stays in /)
  expect((await dev('down')).output).toMatch(/^no cluster is running\n/)
})

it('reports a port that is in use and suggests another', async () => {
  const port = await freePortRange(103)
  const server = createServer().listen(port + 1, '127.0.0.1')
  await once(server, 'listening')
  try {
    const { code, errors } = await run('dev', 'up', '--port', String(port), '--folder', join(folder, 'other'))
    expect(code).toBe(1)
    expect(errors).toMatch(
      new RegExp(`^ottla: another program listens on port ${port + 1}\\.\\n.*ottla dev up --port \\d+`),
    )
  } finally {
    server.close()
  }
})

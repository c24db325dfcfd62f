// @module-tag end-to-end
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { connect } from '@ottla/client'
import { adopt, ottla, ottlaFile, runProgram, workspaceFolder } from '@ottla/rig'
import { beforeAll, expect, test } from 'vitest'

beforeAll(() => ottla().prepare({ folder: '', ports: [], settings: {} }))

function launch(args: readonly string[]) {
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  adopt(child)
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return { child, nextLine: async () => (await lines.next()).value as string | undefined }
}

test('prints its address, accepts commands, and exits when stdin closes', async () => {
  const { child, nextLine } = launch([ottlaFile(), 'test-broker', '--json', '--stdin', '--topic', 'orders:2'])
  const call = async (line: string) => {
    child.stdin.write(`${line}\r\n`)
    return JSON.parse((await nextLine())!)
  }
  const { bootstrapServers } = JSON.parse((await nextLine())!)
  expect(await call('["fail", "Produce", "INVALID_RECORD", {"topic": "orders"}]')).toEqual({ ok: true })
  expect(await call('["constructor"]')).toMatchObject({ ok: false, error: expect.stringContaining('one of fail') })
  expect(await call('not JSON')).toMatchObject({ ok: false })
  const client = await connect({ bootstrapServers })
  await expect(client.produce('orders', [{ value: 'a', partition: 1 }])).rejects.toMatchObject({
    errorName: 'INVALID_RECORD',
  })
  await client.close()
  expect(await call('["requests", "Produce"]')).toMatchObject({ result: [{ topics: ['orders'], fault: 'fail' }] })
  child.stdin.end()
  expect(await once(child, 'exit')).toEqual([0, null])
})

test('exits when its parent process is killed', async () => {
  const parent = `require('node:child_process').spawn(process.execPath, process.argv.slice(1), { stdio: 'inherit' })`
  const { child, nextLine } = launch(['-e', parent, ottlaFile(), 'test-broker'])
  expect(await nextLine()).toMatch(/^127\.0\.0\.1:\d+$/)
  child.kill('SIGKILL')
  // The broker inherits the pipe, so the pipe closes only when the broker exits.
  expect(await nextLine()).toBeUndefined()
})

test('the Python example passes', async ({ skip }) => {
  const script = join(workspaceFolder(), 'examples/test-broker/run.mjs')
  const { code, stdout, stderr } = await runProgram(process.execPath, [script, 'python'], { timeoutMs: 280_000 })
  if (stdout.includes('skipped')) {
    process.stderr.write(`the recipe for ${stdout}`)
    skip('Python has no confluent_kafka')
  }
  expect([code, stdout.toString()], stderr).toEqual([0, 'python: passed\n'])
})

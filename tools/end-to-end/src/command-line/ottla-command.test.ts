// @module-tag end-to-end
import { BrokerProcess, ottla, runProgram } from '@ottla/rig'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { OttlaCommand } from './ottla-command.ts'

let broker: BrokerProcess
const commands: OttlaCommand[] = []

beforeAll(async () => {
  broker = await BrokerProcess.launch(ottla())
})
afterAll(() => broker?.dispose())
afterEach(() => {
  for (const command of commands.splice(0)) command.signal('SIGKILL')
})

function run(...args: string[]): OttlaCommand {
  const command = new OttlaCommand(...args, '--bootstrap-server', broker.bootstrap)
  commands.push(command)
  return command
}

async function createTopic(name: string): Promise<void> {
  expect(await run('topics', 'create', name).exitCode()).toBe(0)
}

it('produces each line as soon as it is typed, and loses no complete line on Ctrl-C', async () => {
  await createTopic('typed')
  const reader = run('consume', 'typed', '--from', 'earliest')
  const writer = run('produce', 'typed')
  writer.type('one\n')
  await reader.printed('one\n')
  writer.type('two\xff\nthr')
  await reader.printed('two\xff\n')
  writer.signal('SIGINT')
  expect(await writer.exitCode()).toBe(0)
  expect(writer.errors).toBe('line 3 is incomplete and was skipped\n2 records written to typed\n')
})

it('keeps producing and consuming each record once after the broker is killed', async () => {
  await createTopic('restarted')
  const reader = run('consume', 'restarted', '--from', 'earliest')
  const writer = run('produce', 'restarted')
  writer.type('before\n')
  await reader.printed('before\n')
  await broker.kill()
  writer.type('while it is away\n')
  await broker.start()
  await reader.printed('while it is away\n')
  writer.type('after\n')
  await reader.printed('after\n')
  writer.endInput()
  expect(await writer.exitCode()).toBe(0)
  expect(writer.errors).toContain('3 records written to restarted')
  reader.signal('SIGTERM')
  expect(await reader.exitCode()).toBe(0)
  expect(reader.output).toBe('before\nwhile it is away\nafter\n')
})

it('reports an auto-created topic, because its name may be misspelt', async () => {
  const writer = run('produce', 'mispelt', '--format', 'json')
  writer.type('\xef\xbb\xbf{"value":{"price":10.00,"id":9007199254740993}}\n\n')
  writer.endInput()
  expect(await writer.exitCode()).toBe(0)
  expect(writer.errors).toContain('there was no topic mispelt: it was created')
  const reader = run('consume', 'mispelt', '--from', '-1', '--exit-at-end')
  expect(await reader.exitCode()).toBe(0)
  expect(reader.output).toBe('{"price":10.00,"id":9007199254740993}\n')
})

it('sets a quota that throttles a third-party client', async ({ skip }) => {
  await runProgram('kcat', ['-V']).catch(() => skip('kcat is not installed'))
  await createTopic('limited')
  expect(await run('quotas', 'set', '--client', 'greedy', 'producer_byte_rate=1kB').exitCode()).toBe(0)
  const args = ['-P', '-b', broker.bootstrap, '-t', 'limited', '-X', 'client.id=greedy']
  const { code, stderr } = await runProgram('kcat', args, { input: `${'x'.repeat(12_000)}\n` })
  expect([code, stderr]).toEqual([0, expect.stringMatching(/throttled request for 2\d\d\dms/)])
})

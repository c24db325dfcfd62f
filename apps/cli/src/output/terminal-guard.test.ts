import type { Command } from 'commander'
import { expect, it, onTestFinished } from 'vitest'
import { main } from '../main.ts'
import { program } from '../program/all-commands.ts'
import { runProgram } from '../program/run-program.ts'
import { startCommandFixture } from '../testing/command-fixture.ts'
import { captured } from '../testing/run-ottla.ts'

const HOSTILE = 'billing\x1b]0;title\x07\x9b2J\u202e\rx'
const CONTROL = /[^\P{Cc}\n\t]|\p{Bidi_Control}/u

/** Returns all that `run` writes while standard output and standard error are terminals. */
async function onTerminal(run: () => Promise<void>): Promise<string> {
  const { out, err } = await captured(async () => {
    const streams = [process.stdout, process.stderr].map((stream) => ({
      stream,
      write: stream.write,
      was: stream.isTTY,
    }))
    for (const { stream } of streams) stream.isTTY = true
    try {
      await run()
    } finally {
      for (const { stream, write, was } of streams) Object.assign(stream, { write, isTTY: was })
    }
  })
  return out + err
}

const leavesOf = (command: Command): Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf)
const pathOf = (command: Command): string[] => (command.parent ? [...pathOf(command.parent), command.name()] : [])

it('escapes whatever any command writes to a terminal', async () => {
  const commands = leavesOf(program())
  expect(commands.length).toBeGreaterThan(100)
  for (const command of commands) {
    // A write replaces the action, because many commands would start servers.
    const args = pathOf(command)
    const shown = await onTerminal(() => runProgram(args, async () => void process.stdout.write(HOSTILE)))
    expect(shown, args.join(' ')).toContain('title')
    expect(shown, args.join(' ')).not.toMatch(CONTROL)
  }
})

it('escapes an error that is written to a pipe', async () => {
  const { err } = await captured(() => main(['topics', HOSTILE]))
  expect(err).toContain('title')
  expect(err).not.toMatch(CONTROL)
})

it('escapes the names and records of other clients, but not the format that the user gave', async () => {
  const kafka = await startCommandFixture({ 'offsets.topic.num.partitions': '1' })
  onTestFinished(() => kafka.stop())
  await kafka.topic('orders', 1, [{ key: HOSTILE, value: HOSTILE, headers: [{ key: HOSTILE, value: HOSTILE }] }])
  await kafka.client.admin.groups.commit(HOSTILE, [{ topic: 'orders', partition: 0, offset: 0 }])
  const show = (line: string) => onTerminal(() => main([...line.split(' '), '--bootstrap-server', kafka.bootstrap]))
  const consume = 'consume orders --from :end --no-progress'
  for (const line of [
    ...['groups list', 'groups list -o yaml', 'groups describe --all-groups', 'groups delete --all-groups --dry-run'],
    ...['top -n 1 --interval 1ms', consume, `${consume} -o ndjson`, `${consume} -f %k%v{json}%h`, 'export orders -'],
    'kafka-consumer-groups --list',
  ]) {
    const shown = await show(line)
    expect(shown, line).toContain('title')
    expect(shown, line).not.toMatch(CONTROL)
  }
  const json = await show('groups list -o json')
  expect(json).not.toMatch(CONTROL)
  expect(JSON.stringify(JSON.parse(json))).toContain(JSON.stringify(HOSTILE))
  expect(await show(`${consume} -f \\x1b[1m%o`)).toContain('\x1b[1m0')
  expect((await kafka.ottla('consume', 'orders', '--from', ':end')).out).toBe(`${HOSTILE}\n`)
})

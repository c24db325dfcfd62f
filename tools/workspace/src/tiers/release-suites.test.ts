import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, it } from 'vitest'
import { releaseSuites } from './release-suites.ts'

/** The commands that a test file of the second tier runs in full, so that the release tier needs no step for them. */
const IN_TEST_FILES: Record<string, Record<string, string>> = {
  conformance: {
    'recordings.test.ts':
      'golden batches connect connect-worker connect-rest acl-matrix acl-rules requests settings dead-letters sasl tls metrics',
    'outside.test.ts': 'sql converters tiered folder',
    'admin/index.test.ts': 'admin',
    'streams/replay.test.ts': 'streams',
  },
  'end-to-end': { 'upgrade/going-back.test.ts': 'going-back' },
  sim: { 'reseed.test.ts': 'reseed' },
}
/** These print or record something, and check nothing. */
const NOT_CHECKS = ['help', 'list', 'console-pictures', 'debezium-record']

const steps = releaseSuites.flatMap((suite) => suite.steps).flatMap((step) => step.split(' && '))

it.for(Object.keys(IN_TEST_FILES))('has every command of %s in a tier', { tags: 'tools' }, async (tool) => {
  const folder = join(workspaceFolder(), 'tools', tool)
  const readHelp = async (command: string[]) =>
    String((await runProgram(process.execPath, [join(folder, `bin/${tool}.js`), ...command, '--help'])).stdout)
  const commands = (await readHelp([])).split('Commands:')[1]!.match(/(?<=^ {2})[\w-]+/gm)!

  const tested = steps.flatMap((step) => step.split(`/${tool}.js `)[1]?.split(' ', 1) ?? [])
  // A sweep without arguments runs all of its choices.
  const swept = tested.includes('sweep') ? (await readHelp(['sweep'])).match(/(?<=")[\w-]+(?=")/g)! : []
  for (const [file, names] of Object.entries(IN_TEST_FILES[tool]!)) {
    for (const name of names.split(' ')) {
      expect(readFileSync(join(folder, 'src', file), 'utf8').toLowerCase()).toContain(name)
      tested.push(name)
    }
  }
  const known = [...tested, ...swept, ...NOT_CHECKS]
  expect(
    commands.filter((name) => !known.includes(name)),
    'add a step to release-suites.ts',
  ).toEqual([])
  expect(
    tested.filter((name) => !commands.includes(name)),
    'no such command',
  ).toEqual([])
})

it('gives each suite its own name', () => {
  expect(new Set(releaseSuites.map(({ name }) => name)).size).toBe(releaseSuites.length)
})

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { listenerSettings } from '@ottla/broker/testing'
import { freePort, ottla, ottlaFile, runProgram, ToolError } from '@ottla/rig'
import { readLines, Tally, type ToolRun } from '../operating/recorded-lines.ts'
import { addressOf, differenceOf, startSecured, WITH_AUTHORIZER } from './secured-broker.ts'

const SETUPS = {
  acls: {
    settings: { ...WITH_AUTHORIZER, 'super.users': 'User:ANONYMOUS' },
    commands: [
      'acls allow anna --operation read,describe --topic orders',
      'acls allow bo --operation write --topic ev --prefixed',
      'acls allow anna --operation read --group billing',
      'acls deny eva --operation all --topic * --host 127.0.0.7',
      'acls allow bo --operation idempotent-write --cluster',
    ],
  },
  tokens: { settings: {}, commands: [] },
}

const KNOWN: readonly (readonly [RegExp, string])[] = [
  [/^describe tokens$/, 'kafka-delegation-tokens --describe without an owner'],
  [/^help$/, 'help goes to standard output'],
]

/**
 * Runs the recorded command lines of kafka-acls and kafka-delegation-tokens. Compares exit codes, and the output of
 * successful runs.
 */
export async function replayToolRuns(file: string, only = ''): Promise<boolean> {
  const runs = readLines<ToolRun>(file).filter(
    ({ tool }) => /^kafka-(acls|delegation-tokens)$/.test(tool) && new RegExp(only).test(tool),
  )
  const folder = mkdtempSync(join(tmpdir(), 'ottla-tools-'))
  await ottla().prepare({ folder, ports: [], settings: {} })
  const run = (args: readonly string[]) => runProgram(process.execPath, [ottlaFile(), ...args], { cwd: folder })
  const tally = new Tally()
  for (const [setup, { settings, commands }] of Object.entries(SETUPS)) {
    const listeners = listenerSettings({ MAIN: 'PLAINTEXT', SASL: 'SASL_PLAINTEXT' })
    const disk = await startSecured({ ...listeners, ...settings }, { anna: 'tea', bo: 'milk' })
    const ports = {
      bootstrap: addressOf(disk, 'MAIN').port,
      sasl: addressOf(disk, 'SASL').port,
      nobody: await freePort(),
    }
    const places = new Map(Object.entries(ports).map(([name, port]) => [`<${name}>`, `127.0.0.1:${port}`]))
    try {
      for (const command of commands) {
        const { code, stderr } = await run([...command.split(' '), '-b', disk.bootstrap])
        if (code !== 0) throw new ToolError(`ottla ${command}: ${stderr}`)
      }
      for (const { tool, name, args, files = {}, stdout, exit } of runs.filter((each) => each.setup === setup)) {
        for (const [path, text] of Object.entries(files)) writeFileSync(join(folder, path), text)
        const seen = await run([tool, ...args.map((word) => places.get(word) ?? word)])
        const printed = String(seen.stdout)
        if (args.includes('--create') && seen.code === 0) places.set('<hmac>', HMAC.exec(printed)![0])
        const difference =
          differenceOf(seen.code, exit) ??
          (exit === 0 ? differenceOf(comparable(printed), comparable(stdout)) : undefined)
        tally.add(`${tool}, ${name}`, difference, KNOWN.find(([pattern]) => pattern.test(name))?.[1])
      }
    } finally {
      await disk.stop()
    }
  }
  rmSync(folder, { recursive: true })
  return tally.finish()
}

const HMAC = /[\w+/]{86}==/

/**
 * Masks variable values and sorts the lines, because Kafka prints ACLs in hash table order, with a space before the
 * first.
 */
function comparable(text: string): string[] {
  return text
    .replace(new RegExp(HMAC, 'g'), '<hmac>')
    .replace(/(?<=^|: )[\w-]{22}(?=\s)/gm, '<token-id>')
    .replace(/\d{4}-\d\d-\d\dT\d\d:\d\d/g, '<time>')
    .replace(/^4\.\d+\.\d+$/m, '<version>')
    .split('\n')
    .map((line) => line.replace(/^ \t/, '\t'))
    .sort()
}

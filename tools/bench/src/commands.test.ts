// @module-tag tools
import { Command } from 'commander'
import { expect, test } from 'vitest'
import { command } from './commands.ts'

function parse(name: string, ...args: string[]) {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => {} })
  return command(program, name, '').parse(args, { from: 'user' }).opts()
}

test('rejects a shared option that the command would ignore', () => {
  expect(parse('startup', '--peer', 'kafka')).toEqual({ peer: 'kafka', kafkaVersion: '3.9.1', rounds: 3, override: [] })
  expect(() => parse('http', '--peer', 'kafka')).toThrow("unknown option '--peer'")
  expect(() => parse('connect', '--override', 'num.partitions=3')).toThrow("unknown option '--override'")
})

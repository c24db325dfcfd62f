import type { Command } from 'commander'
import { expect, it } from 'vitest'
import { runOttla } from '../testing/run-ottla.ts'
import { program } from './all-commands.ts'

function leavesOf(command: Command, path = ''): [name: string, command: Command][] {
  if (command.commands.length === 0) return [[path, command]]
  return command.commands.flatMap((child) => leavesOf(child, `${path} ${child.name()}`.trim()))
}

const commands = leavesOf(program()).filter(([name]) => !name.startsWith('kafka-'))
const optionOf = (command: Command, long: string) => command.options.find((option) => option.long === long)

/** Servers have no result to print, and the output of `completion` is for the shell. */
const WITHOUT_RESULT = /( start| run| mirror)$|^(backup open|test-broker|console$|mcp$|rest$|completion)/

it('prints the result of every command as a table, JSON, YAML or JSON lines', () => {
  const lacking = commands.filter(([name, command]) => {
    const choices = optionOf(command, '--output')?.argChoices ?? []
    return !WITHOUT_RESULT.test(name) && !['table', 'json', 'yaml', 'ndjson'].every((one) => choices.includes(one))
  })
  expect(commands.length).toBeGreaterThan(100)
  expect(lacking.map(([name]) => name)).toEqual([])
})

it('has --yes and --dry-run on every destructive command', () => {
  const destroying = commands.filter(([name]) => / (delete|remove|expire|abort|unregister|down$)/.test(name))
  const lacking = destroying.filter(([, command]) => !optionOf(command, '--yes') || !optionOf(command, '--dry-run'))
  expect(destroying.length).toBeGreaterThan(10)
  expect(lacking.map(([name]) => name)).toEqual([])
})

it('suggests the right command for a common guess', async () => {
  expect((await runOttla('groups', 'reset')).err).toContain('(Did you mean ottla groups reset-offsets?)')
  expect(await runOttla('search')).toMatchObject({ code: 2, err: expect.stringContaining('--grep') })
})

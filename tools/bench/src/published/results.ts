import { readFileSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { ToolError, workspaceFolder } from '@ottla/rig'
import { runBench } from '../run-bench.ts'
import type { Result, Results } from './rows.ts'
import { publishedTables } from './tables.ts'

/** A machine counts as quiet if other processes use less than this share of one core. */
const BUSY_CORES_MAX = 0.25

const resultsPath = () => join(workspaceFolder(), 'tools/bench/results.json')

export function readResults(): Results {
  return JSON.parse(readFileSync(resultsPath(), 'utf8'))
}

export function formatCommand(args: readonly string[]): string {
  return ['pnpm bench', ...args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg))].join(' ')
}

/** Runs the benchmark of a published table, and replaces its entry in the results file. */
export async function recordResult(name: string): Promise<void> {
  const busyCores = await measureBusyCores()
  if (busyCores >= BUSY_CORES_MAX)
    throw new ToolError(`other processes use ${busyCores.toFixed(2)} cores; record ${name} on a quiet machine`)
  const { args } = publishedTables[name]!
  const { summary } = await runBench(workspaceFolder(), args)
  const result: Result = {
    command: formatCommand(args),
    date: new Date().toISOString().slice(0, 10),
    node: process.version,
    machine: `${cpus().length} cores (${cpus()[0]!.model})`,
    summary,
  }
  const round = (_key: string, value: unknown) => (typeof value === 'number' ? Number(value.toPrecision(4)) : value)
  writeFileSync(resultsPath(), `${JSON.stringify({ ...readResults(), [name]: result }, round, 2)}\n`)
}

async function measureBusyCores(): Promise<number> {
  const busyMs = () => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0)
  const [before, waitMs] = [busyMs(), 2000]
  await delay(waitMs)
  return (busyMs() - before) / waitMs
}

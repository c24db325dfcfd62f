import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { reportSkip } from '@ottla/rig'
import { readLines } from '../connect/recording.ts'
import type { ReplayedDatabase } from './database.ts'
import { replayMongodb } from './mongodb.ts'
import { mariadb, mysql } from './mysql.ts'
import { postgres } from './postgres.ts'
import { type Comparison, judge, type Scenario } from './records.ts'
import { runScenarios } from './run-scenarios.ts'

export const DATABASES: readonly ReplayedDatabase[] = [postgres, mariadb, mysql]

export interface ReplayOptions {
  /** Selects the scenarios whose names contain one of these comma-separated strings. */
  readonly only?: string | undefined
  readonly database?: string | undefined
}

/** Runs the recorded scenarios with a real database, broker and worker. Returns the results by scenario. */
export async function replayDebezium(
  folder: string,
  { only = '', database: chosen }: ReplayOptions = {},
): Promise<Map<string, Comparison>> {
  const filesOf = (name: string) =>
    readdirSync(folder)
      .filter((file) => file.startsWith(name) && file.endsWith('.jsonl'))
      .map((file) => join(folder, file))
  const isWanted = (name: string) => only.split(',').some((part) => name.includes(part))
  const results = await replayMongodb((chosen ?? 'mongodb') === 'mongodb' ? filesOf('mongodb') : [], isWanted)
  for (const database of DATABASES.filter(({ name }) => name === (chosen ?? name))) {
    const scenarios = filesOf(database.name)
      .flatMap(readScenarios)
      .filter(({ name }) => isWanted(name))
    if (scenarios.length === 0) continue
    if (database.skipReason !== undefined) {
      reportSkip(`the scenarios of ${database.name}: ${database.skipReason}`)
      continue
    }
    for (const outcome of await runScenarios(database, scenarios))
      results.set(outcome.scenario.name, judge(outcome, database))
  }
  return results
}

export function readScenarios(file: string): Scenario[] {
  return readLines<Scenario>(file).map(withDefaultsOfItsRelease)
}

/** ExtractNewRecordState drops deletes by default in Debezium 2.7, but not in Debezium 3 or in Ottla. */
function withDefaultsOfItsRelease(scenario: Scenario): Scenario {
  if (scenario.counts !== undefined) return scenario
  const config = { ...scenario.config }
  for (const [name, value] of Object.entries(scenario.config)) {
    if (value !== 'io.debezium.transforms.ExtractNewRecordState') continue
    const prefix = name.slice(0, -'type'.length)
    const choices = ['delete.tombstone.handling.mode', 'delete.handling.mode', 'drop.tombstones']
    if (!choices.some((choice) => prefix + choice in config)) config[prefix + choices[0]] = 'drop'
  }
  return { ...scenario, config }
}

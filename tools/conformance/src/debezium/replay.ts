import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readLines } from '../connect/recording.ts'
import type { ReplayedDatabase } from './database.ts'
import { mariadb, mysql } from './mysql.ts'
import { postgres } from './postgres.ts'
import { type Comparison, compareRecords, recordedRecords, type Scenario } from './records.ts'
import { runScenarios } from './run-scenarios.ts'

export const DATABASES: readonly ReplayedDatabase[] = [postgres, mariadb, mysql]

export interface ReplayOptions {
  /** Selects the scenarios whose names contain one of these comma-separated strings. */
  readonly only?: string | undefined
  readonly databases?: readonly ReplayedDatabase[]
}

/** Runs the recorded scenarios with a real database, broker and worker. Returns the results by scenario. */
export async function replayDebezium(
  folder: string,
  { only = '', databases = DATABASES }: ReplayOptions = {},
): Promise<Map<string, Comparison>> {
  const results = new Map<string, Comparison>()
  for (const database of databases) {
    const scenarios = readdirSync(folder)
      .filter((file) => file.startsWith(database.name) && file.endsWith('.jsonl'))
      .flatMap((file) => readLines<Scenario>(join(folder, file)))
      .map(withDefaultsOfItsRelease)
      .filter(({ name }) => only.split(',').some((part) => name.includes(part)))
    if (scenarios.length === 0) continue
    if (database.skipReason !== undefined) {
      process.stderr.write(`skipped the scenarios of ${database.name}: ${database.skipReason}\n`)
      continue
    }
    for (const { scenario, records, failure } of await runScenarios(database, scenarios)) {
      const correct = scenario.doNotCopy === undefined ? undefined : database.corrections[scenario.name]
      const recorded = recordedRecords(scenario)
      const { differences, ...counts } = compareRecords(records, correct?.(recorded) ?? recorded, database.mask)
      const isExplained = differences.length > 0 && scenario.doNotCopy !== undefined && correct === undefined
      const notes = [failure, isExplained && `Debezium has a fault here, which is not copied: ${scenario.doNotCopy}`]
      results.set(scenario.name, { ...counts, differences, notes: notes.filter((note) => typeof note === 'string') })
    }
  }
  return results
}

/** ExtractNewRecordState drops deletes by default in Debezium 2.7, but not in Debezium 3 or in Ottla. */
function withDefaultsOfItsRelease(scenario: Scenario): Scenario {
  const config = { ...scenario.config }
  for (const [name, value] of Object.entries(scenario.config)) {
    if (value !== 'io.debezium.transforms.ExtractNewRecordState') continue
    const prefix = name.slice(0, -'type'.length)
    const choices = ['delete.tombstone.handling.mode', 'delete.handling.mode', 'drop.tombstones']
    if (!choices.some((choice) => prefix + choice in config)) config[prefix + choices[0]] = 'drop'
  }
  return { ...scenario, config }
}

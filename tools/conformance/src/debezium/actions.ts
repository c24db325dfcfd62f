import { writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { debeziumPluginPath, kafkaConnect, ToolError } from '@ottla/rig'
import { readLines } from '../connect/recording.ts'
import type { ReplayedDatabase } from './database.ts'
import { mariadb, mysql } from './mysql.ts'
import { runTakeover } from './mysql-takeover.ts'
import { type Scenario, withRecords } from './records.ts'
import { DATABASES, replayDebezium } from './replay.ts'
import { runScenarios, type WorkerChoice } from './run-scenarios.ts'

const print = (line: string) => void process.stdout.write(`${line}\n`)

export interface ReplayFlags {
  readonly only?: string
  readonly database?: string
}

export async function replay(folder: string, { only, database }: ReplayFlags): Promise<void> {
  const total = { equal: 0, different: 0 }
  for (const [name, result] of await replayDebezium(folder, { only, database })) {
    const { equalCount, differences, notes } = result
    print(`${name}: ${equalCount} records agree, ${differences.length} differences`)
    for (const line of [...notes, ...differences.slice(0, only === undefined ? 1 : undefined)]) print(`  ${line}`)
    total.equal += equalCount
    total.different += differences.length
  }
  print(`${total.equal} records agree, ${total.different} differences`)
  if (total.equal === 0 || total.different > 0) throw new ToolError("the records differ from Debezium's")
}

export interface RecordFlags {
  readonly debezium: string
  readonly kafka: string
}

export async function record(file: string, flags: RecordFlags): Promise<void> {
  const database = DATABASES.find(({ name }) => basename(file).startsWith(name))
  if (database === undefined) throw new ToolError(`the name of ${file} does not start with the name of a database`)
  const scenarios = readLines<Scenario>(file).map((scenario) => withRecords(scenario, []))
  const outcomes = await runScenarios(database, scenarios, await debeziumWorker(database, flags))
  for (const { scenario, records, failure } of outcomes)
    print(`${scenario.name}: ${failure ?? `${records.length} records`}`)
  writeFileSync(
    file,
    outcomes.map(({ scenario, records }) => `${JSON.stringify(withRecords(scenario, records))}\n`).join(''),
  )
}

async function debeziumWorker(database: ReplayedDatabase, { debezium, kafka }: RecordFlags): Promise<WorkerChoice> {
  return {
    program: await kafkaConnect(kafka, [
      '-Xmx1G',
      '-Duser.timezone=UTC',
      '-Dfile.encoding=UTF-8',
      '-XX:TieredStopAtLevel=1',
    ]),
    settings: { 'plugin.path': await debeziumPluginPath(database.debeziumConnector, debezium) },
  }
}

export async function takeOver(name: string, flags: RecordFlags): Promise<void> {
  const database = [mysql, mariadb].find((one) => one.name === name)
  if (database === undefined) throw new ToolError(`the database is ${name}, but it has to be mysql or mariadb`)
  const steps = await runTakeover(database, await debeziumWorker(database, flags))
  for (const { worker, offset, missing, duplicates, wrong } of steps) {
    print(
      `${worker}, from ${JSON.stringify(offset ?? null)}: ${missing} missing, ${duplicates} repeated, ${wrong} wrong`,
    )
  }
  const { missing, duplicates, wrong } = steps[1]!
  if (missing + duplicates + wrong > 0) throw new ToolError('Ottla did not continue exactly where Debezium stopped')
}

import type { DatabaseServer } from '@ottla/connect-databases/testing'
import type { ComparisonRules, Scenario } from './records.ts'

/** The parts of a replay that depend on the database. */
export interface ReplayedDatabase extends ComparisonRules {
  /** The scenarios are in the files whose names start with this name and end in `.jsonl`. */
  readonly name: string
  /** The last part of the name of Debezium's Maven artifact, such as `postgres`. */
  readonly debeziumConnector: string
  /** The number of scenarios that can run on one server at the same time. */
  readonly parallelCount: number
  /** The reason why the database's scenarios cannot run on this machine, if that is only a reason to skip them. */
  readonly skipReason?: string | undefined
  start(): Promise<DatabaseServer>
  /** Creates a scenario's database, and runs its setup. */
  open(scenario: Scenario, server: DatabaseServer, bootstrap: string): Promise<ScenarioDatabase>
}

export interface ScenarioDatabase {
  /** The connector's settings that the recording leaves out, apart from host, port, user and password. */
  readonly settings: Readonly<Record<string, string>>
  /** The number of rows that the marker table has before the connector starts. */
  readonly markerCount: number
  /** Runs each statement in its own transaction. */
  run(statements: readonly string[]): Promise<unknown>
  /** Whether the connector will read later changes from the log, so that they cannot become part of its snapshot. */
  isCapturing(): Promise<boolean>
  /** Whether the connector has stopped reading the log. */
  isReleased(): Promise<boolean>
}

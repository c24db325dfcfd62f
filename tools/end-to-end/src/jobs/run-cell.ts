import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type BrokerProgram, ottla } from '@ottla/rig'
import type { Cell } from './job.ts'
import { Violation } from './observer.ts'
import { Site } from './site/site.ts'

export interface Failure {
  readonly message: string
  /** A file with the status, the commands and the output of all processes. */
  readonly logFile: string
}

let logFolder: string | undefined

/** Runs a cell on a site of its own, so that no cell depends on another. Returns its failure, if it has one. */
export async function runCell(
  name: string,
  cell: Cell,
  project: string,
  broker: BrokerProgram = ottla(),
): Promise<Failure | undefined> {
  const site = new Site(project, broker)
  try {
    await cell(site)
    return undefined
  } catch (error) {
    logFolder ??= mkdtempSync(join(tmpdir(), 'ottla-job-logs-'))
    const logFile = join(logFolder, `${name}.log`)
    writeFileSync(logFile, `${error instanceof Error ? error.stack : error}\n${await site.collectLogs()}`)
    return { message: error instanceof Violation ? error.message : `could not run: ${error}`, logFile }
  } finally {
    await site.dispose()
  }
}

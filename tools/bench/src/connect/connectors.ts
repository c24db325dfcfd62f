import { join } from 'node:path'
import { lastLines, runProgram, ToolError, workspaceFolder } from '@ottla/rig'
import type { CommonOptions } from '../options.ts'
import type { Column, Round } from '../report.ts'

export const connectorColumns: readonly Column[] = [
  { measure: 'rowsPerCpuSecond', title: 'rows/CPU s', digits: 0, better: 'more' },
]

const ROWS = '500000'
const works = { csv: 'CSV folder source', s3: 'S3 sink, JSON lines' }
const makes = { ottla: 'ottla', bare: 'bare library' }

/** Compares the CSV source and the S3 sink with their underlying libraries, in separate processes. */
export async function benchConnectors(options: CommonOptions, onRound: (round: Round) => void): Promise<void> {
  const driver = join(workspaceFolder(), 'tools/bench/drivers/connectors.mjs')
  for (let round = 0; round < options.rounds; round += 1) {
    for (const [work, row] of Object.entries(works)) {
      for (const [make, broker] of Object.entries(makes)) {
        const { code, stdout, stderr } = await runProgram(process.execPath, [driver, make, work, ROWS], {
          timeoutMs: 300_000,
        })
        if (code !== 0) throw new ToolError(`${row}, ${broker}: ${lastLines(stderr, 15)}`)
        onRound({ row, broker, measures: { rowsPerCpuSecond: Number(stdout.toString()) } })
      }
    }
  }
}

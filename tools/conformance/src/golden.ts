import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { checkGolden, checkGoldenBatch, type GoldenResult } from '@ottla/protocol/testing'

export interface GoldenReport {
  readonly lines: number
  /** The number of lines whose bytes decode to the recorded JSON. */
  readonly decoded: number
  /** The number of lines that encode back to the recorded bytes. */
  readonly encoded: number
  /** A description of each line that failed. */
  readonly failures: readonly string[]
}

/** Checks a folder's `messages.jsonl`, which has messages encoded by Kafka and their decoded values. */
export function runGolden(dir: string): Promise<GoldenReport> {
  return checkLines(join(dir, 'messages.jsonl'), checkGolden, (line) => `${line.message} version ${line.version}`)
}

/** Checks a recording of Kafka's record batches and message sets. Each line has the bytes and their records. */
export function runBatches(file: string): Promise<GoldenReport> {
  return checkLines(file, checkGoldenBatch, (line) => `magic ${line.magic} ${line.compression} ${line.kind}`)
}

async function checkLines<Line>(
  file: string,
  check: (line: Line) => GoldenResult | Promise<GoldenResult>,
  describe: (line: Line) => string,
): Promise<GoldenReport> {
  let lines = 0
  let decoded = 0
  let encoded = 0
  const failures: string[] = []
  const input = createReadStream(file, 'utf8')
  for await (const text of createInterface({ input, crlfDelay: Infinity })) {
    if (text === '') continue
    lines++
    const line = JSON.parse(text) as Line
    const result = await check(line)
    if (result.decoded) decoded++
    if (result.encoded) encoded++
    if (result.failure !== undefined) {
      failures.push(`line ${lines}, ${describe(line)}: ${result.failure}`)
    }
  }
  return { lines, decoded, encoded, failures }
}

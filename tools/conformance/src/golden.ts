import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { checkGolden, type GoldenLine } from '@ottla/protocol/testing'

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
export async function runGolden(dir: string): Promise<GoldenReport> {
  let lines = 0
  let decoded = 0
  let encoded = 0
  const failures: string[] = []
  const input = createReadStream(join(dir, 'messages.jsonl'), 'utf8')
  for await (const text of createInterface({ input, crlfDelay: Infinity })) {
    if (text === '') continue
    lines++
    const line = JSON.parse(text) as GoldenLine
    const result = checkGolden(line)
    if (result.decoded) decoded++
    if (result.encoded) encoded++
    if (result.failure !== undefined) {
      failures.push(`line ${lines}, ${line.message} version ${line.version}: ${result.failure}`)
    }
  }
  return { lines, decoded, encoded, failures }
}

// @module-tag conformance
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { RecordedProgram } from './recorded.ts'
import { replayProgram, replayStreams } from './replay.ts'

/** Regression programs from the fuzzer, with the results of Kafka Streams 4.3.1. */
const programs = readFileSync(join(import.meta.dirname, '../../testdata/streams/regressions.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as RecordedProgram)

test.each(programs)('$name', async (program) => {
  expect(await replayProgram(program)).toMatchObject({ differences: [] })
})

test('runs the recorded programs as Kafka Streams does', async () => {
  const output: string[] = []
  await replayStreams(join(import.meta.dirname, '../../recordings/streams'), { tell: (line) => output.push(line) })
  expect(output.at(-1), output.join('\n')).toBe('646 programs agree, 0 differ, 11 left out')
})

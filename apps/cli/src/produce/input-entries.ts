import type { Readable } from 'node:stream'
import type { RecordToProduce } from '@ottla/client'
import { ByteOrderMark, InputLines } from '@ottla/record-io'
import { UsageError } from '../errors/report.ts'
import { printNotice } from '../output/status-line.ts'
import type { Entry } from './record-writer.ts'

/** How long to keep reading after a stop signal, so that data already written to the pipe is not lost. */
const LAST_BYTES_MS = 100

/** Yields the records of each input chunk as it arrives, until the input ends, the user stops it or a write fails. */
export async function* inputEntries(
  input: Readable,
  recordOf: (line: Buffer, number: number) => RecordToProduce | undefined,
  { stop, failed }: { readonly stop: AbortSignal; readonly failed: AbortSignal },
): AsyncGenerator<Entry[]> {
  const end = AbortSignal.any([stop, failed])
  const mark = new ByteOrderMark()
  const lines = new InputLines()
  let number = 0
  function* entriesOf(found: readonly Buffer[]): Generator<Entry[]> {
    const entries: Entry[] = []
    for (const line of found) {
      number += 1
      try {
        const record = recordOf(line, number)
        if (record !== undefined) entries.push({ record, line: number })
      } catch (error) {
        // The lines before the invalid one are still produced.
        yield entries
        throw error instanceof UsageError ? new UsageError(`line ${number}: ${error.message}`, { cause: error }) : error
      }
    }
    if (entries.length > 0) yield entries
  }
  for await (const chunk of chunksOf(input, end)) yield* entriesOf(lines.push(mark.push(chunk)))
  if (!end.aborted || input.readableEnded) {
    yield* entriesOf([...lines.push(mark.end()), ...lines.end()])
  } else if (lines.hasRest && !failed.aborted) {
    printNotice(`line ${number + 1} is incomplete and was skipped`)
  }
}

/** Yields the chunks of an input until it ends or is stopped. */
export async function* chunksOf(input: Readable, stop: AbortSignal): AsyncGenerator<Buffer> {
  const end = () => setTimeout(() => input.destroy(), LAST_BYTES_MS)
  stop.addEventListener('abort', end, { once: true })
  if (stop.aborted) end()
  try {
    yield* input
  } catch (error) {
    if (!stop.aborted || (error as NodeJS.ErrnoException).code !== 'ERR_STREAM_PREMATURE_CLOSE') throw error
  } finally {
    stop.removeEventListener('abort', end)
  }
}

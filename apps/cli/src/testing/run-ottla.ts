import { vi } from 'vitest'
import { reportAndExit } from '../errors/report.ts'
import { rootCommandFor } from '../program/load-command.ts'

export interface CommandRun {
  readonly bytes: Buffer
  readonly out: string
  readonly err: string
  readonly code: number
}

/** Runs a command line in the test's process, and gives what it printed and its exit code. */
export function runOttla(...args: string[]): Promise<CommandRun> {
  return captured(async () => (await rootCommandFor(args)).parseAsync(args, { from: 'user' }))
}

/** The same for any part of the program. */
export async function captured(run: () => Promise<unknown>): Promise<CommandRun> {
  const [printed, told] = [capture(process.stdout), capture(process.stderr)]
  try {
    await run()
  } catch (error) {
    reportAndExit(error)
  }
  const code = Number(process.exitCode ?? 0)
  process.exitCode = 0
  const bytes = printed()
  return { bytes, out: bytes.toString(), err: told().toString().replace(NODE_WARNING, ''), code }
}

/** Test files share a process, and Node may warn at any moment of what other files have left, such as listeners of worker threads. */
const NODE_WARNING = /^\((node:\d+\) |Use `node --trace-).*\n/gm

/** Gives a function that ends the capture and returns what was written. */
function capture(stream: NodeJS.WriteStream): () => Buffer {
  const chunks: Buffer[] = []
  const spy = vi.spyOn(stream, 'write').mockImplementation((chunk, onWritten: unknown) => {
    chunks.push(Buffer.from(chunk))
    if (typeof onWritten === 'function') onWritten()
    return true
  })
  return () => {
    spy.mockRestore()
    return Buffer.concat(chunks)
  }
}

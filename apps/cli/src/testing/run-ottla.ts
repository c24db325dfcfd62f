import { vi } from 'vitest'
import { reportAndExit } from '../errors/report.ts'
import { rootCommandFor } from '../program/load-command.ts'

export interface CommandRun {
  readonly bytes: Buffer
  readonly out: string
  readonly err: string
  readonly code: number
}

/** Runs a command line in the test's process, and returns its output and exit code. */
export function runOttla(...args: string[]): Promise<CommandRun> {
  return captured(async () => (await rootCommandFor(args)).parseAsync(args, { from: 'user' }))
}

/** Runs any function, and returns its output and exit code. */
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

/**
 * Matches Node's warnings. Test files share a process, so Node may warn at any time about leftovers from other files.
 */
const NODE_WARNING = /^\((node:\d+\) |Use `node --trace-).*\n/gm

/** Starts capturing a stream. Returns a function that stops and returns the captured bytes. */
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

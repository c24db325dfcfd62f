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
  return captured(() => runCommand(args))
}

/** Like `runOttla`, but rejects with the command's error instead of reporting it. */
export async function runOttlaOrThrow(...args: string[]): Promise<Omit<CommandRun, 'bytes'>> {
  const { out, err, code } = await captureOutput(() => runCommand(args))
  return { out, err, code }
}

/** Runs any function, and returns its output and exit code. An error is reported as the CLI reports it. */
export function captured(run: () => Promise<unknown>): Promise<CommandRun> {
  return captureOutput(() => Promise.resolve().then(run).catch(reportAndExit))
}

async function runCommand(args: readonly string[]): Promise<void> {
  await (await rootCommandFor(args)).parseAsync(args, { from: 'user' })
}

async function captureOutput(run: () => Promise<unknown>): Promise<CommandRun> {
  const [printed, told] = [capture(process.stdout), capture(process.stderr)]
  const [outcome] = await Promise.allSettled([run()])
  const code = Number(process.exitCode ?? 0)
  process.exitCode = 0
  const bytes = printed()
  const err = told().toString().replace(NODE_WARNING, '')
  if (outcome.status === 'rejected') throw outcome.reason
  return { bytes, out: bytes.toString(), err, code }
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

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pathToFileURL } from 'node:url'
import { adopt, ottlaFile } from '@ottla/rig'
import type { RecordedRun } from './recording.ts'

export interface Call extends Pick<RecordedRun, 'stdin' | 'signal'> {
  readonly args: readonly string[]
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
}

export interface Printed {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** The approximate delay before a signal was sent in the recording. */
const SIGNAL_AFTER_MS = 6_000
const RUN_MS_MAX = 90_000

export async function inOwnProcess({ args, cwd, env, stdin, signal }: Call): Promise<Printed> {
  const child = spawn(process.execPath, [ottlaFile(), ...args], { cwd, env: { ...process.env, ...env } })
  adopt(child)
  const printed = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => {
      printed[name] += text
      if (signal !== 'PIPE' || name !== 'stdout' || !text.includes('\n')) return
      printed.stdout = printed.stdout.slice(0, printed.stdout.indexOf('\n') + 1)
      child.stdout.destroy()
    })
  }
  // Ignore write errors, because a tool that reads no input may already have exited.
  child.stdin.on('error', () => child.stdin.destroy())
  const isStopped = signal !== undefined && signal !== 'PIPE'
  child.stdin[isStopped ? 'write' : 'end'](stdin)
  const timers = [setTimeout(() => child.kill('SIGKILL'), RUN_MS_MAX)]
  if (isStopped) timers.push(setTimeout(() => child.kill(`SIG${signal}`), SIGNAL_AFTER_MS))
  const [code, killedBy] = (await once(child, 'close')) as [number | null, NodeJS.Signals]
  for (const timer of timers) clearTimeout(timer)
  return { code: code ?? 128 + constants.signals[killedBy], ...printed }
}

/** Runs the built CLI's `main` in this process to save a Node startup. Not for tools that call `process.exit`. */
export async function inThisProcess({ args, cwd, env, stdin }: Call): Promise<Printed> {
  const bundle = pathToFileURL(join(ottlaFile(), '../../dist/ottla.js'))
  const { main } = (await import(bundle.href)) as { main(args: readonly string[]): Promise<void> }
  const before = { cwd: process.cwd(), env: process.env, stdin: Object.getOwnPropertyDescriptor(process, 'stdin')! }
  const [stdout, stderr] = [capture(process.stdout), capture(process.stderr)]
  process.chdir(cwd)
  process.env = Object.fromEntries(
    Object.entries({ ...process.env, ...env }).filter(([, value]) => value !== undefined),
  )
  Object.defineProperty(process, 'stdin', {
    value: Readable.from(stdin === '' ? [] : [Buffer.from(stdin)]),
    configurable: true,
  })
  // On timeout, call the SIGTERM handler that a tool installs while it waits for records.
  const timer = setTimeout(() => process.listeners('SIGTERM').at(-1)?.('SIGTERM'), RUN_MS_MAX)
  try {
    await main(args)
    return { code: Number(process.exitCode ?? 0), stdout: stdout(), stderr: stderr() }
  } finally {
    clearTimeout(timer)
    for (const release of [stdout, stderr]) release()
    process.exitCode = 0
    process.chdir(before.cwd)
    process.env = before.env
    Object.defineProperty(process, 'stdin', before.stdin)
  }
}

/** Captures a stream's output. Returns a function that stops capturing and returns the text. */
function capture(stream: NodeJS.WriteStream): () => string {
  const chunks: Buffer[] = []
  const { write } = stream
  stream.write = (chunk: string | Uint8Array, onWritten?: unknown) => {
    chunks.push(Buffer.from(chunk))
    if (typeof onWritten === 'function') onWritten()
    return true
  }
  return () => {
    stream.write = write
    return Buffer.concat(chunks).toString()
  }
}

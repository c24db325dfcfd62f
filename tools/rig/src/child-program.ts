import { type ChildProcess, spawn } from 'node:child_process'
import { ProcessFamily } from './process-family.ts'

export interface ProgramResult {
  code: number
  stdout: Buffer
  stderr: string
}

/**
 * Runs a program to completion. Rejects if it is missing or times out, but not for a non-zero exit code. On Linux, a timeout
 * also ends the processes that the program has started.
 */
export function runProgram(
  file: string,
  args: readonly string[],
  options: { input?: string | Uint8Array; timeoutMs?: number; env?: NodeJS.ProcessEnv; cwd?: string } = {},
): Promise<ProgramResult> {
  return new Promise((resolve, reject) => {
    const family = new ProcessFamily()
    const child = spawn(file, args, { cwd: options.cwd, env: { ...(options.env ?? process.env), ...family.env } })
    // The default only catches hangs, before the test's own timeout. A compiler can take minutes on a busy machine.
    const { timeoutMs = 240_000 } = options
    const stdout: Buffer[] = []
    let stderr = ''
    const timer = setTimeout(() => {
      child.kill('SIGKILL')
      family.kill('SIGKILL')
      reject(new Error(`${file} was not done after ${timeoutMs} ms; its last output: ${lastLines(stderr, 3)}`))
    }, timeoutMs)
    child.stdout.on('data', (chunk: Buffer) => stdout.push(chunk))
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString()
    })
    child.once('error', (error) => {
      clearTimeout(timer)
      reject(error)
    })
    child.once('close', (code, signal) => {
      clearTimeout(timer)
      resolve({ code: code ?? (signal === null ? 0 : 128), stdout: Buffer.concat(stdout), stderr })
    })
    // Ignore a broken pipe if the program exits early. Its exit code reports the failure.
    child.stdin.on('error', () => child.stdin.destroy())
    child.stdin.end(options.input ?? '')
  })
}

export function lastLines(text: string, count: number): string {
  return text.trimEnd().split('\n').slice(-count).join('\n')
}

const living = new Set<ChildProcess>()

/** Registers a child process to be killed when this process exits. */
export function adopt(child: ChildProcess): void {
  if (living.size === 0) installExitHooks()
  living.add(child)
  child.once('exit', () => living.delete(child))
}

const cleanups: (() => void)[] = []

/** Registers a function to run if SIGINT or SIGTERM ends this process, after its children have been killed. */
export function onInterrupt(cleanup: () => void): void {
  installExitHooks()
  cleanups.push(cleanup)
}

let hooked = false

function installExitHooks(): void {
  if (hooked) return
  hooked = true
  process.on('exit', () => {
    for (const child of living) child.kill('SIGKILL')
  })
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      process.on('exit', () => {
        for (const cleanup of cleanups) cleanup()
      })
      process.exit(128 + (signal === 'SIGINT' ? 2 : 15))
    })
  }
}

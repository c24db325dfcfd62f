import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { ProcessFamily } from '@ottla/rig'

export interface StepOptions {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  readonly timeoutMs: number
  /** Gives the step only the CPU time that other work leaves. */
  readonly isBackground: boolean
  /** Ends the step early. */
  readonly signal: AbortSignal
  onOutput(chunk: Buffer): void
}

export interface StepOutcome {
  /** The reason why the step has failed, if it has. */
  readonly failure: string | undefined
  /** The CPU time of the step's processes, except those that outlived their parent. */
  readonly cpuSeconds: number
}

/** The time that a step gets to clean up after SIGTERM. */
const GRACE_MS = 30_000
const LOWEST_PRIORITY = '19'

/**
 * Runs a shell command with a temporary directory of its own. However it ends, no process that it started is left.
 */
export async function runStep(command: string, options: StepOptions): Promise<StepOutcome> {
  const family = new ProcessFamily()
  // The name is short because the path of a Unix socket is limited. Database servers run as another user.
  const folder = mkdtempSync(join(tmpdir(), 'step-'))
  chmodSync(folder, 0o1777)
  const timesFile = `${folder}.times`
  const shell = ['bash', '-c', `trap 'times >"$0"' EXIT\n${command}`, timesFile]
  const [file, ...args] = options.isBackground ? ['nice', '-n', LOWEST_PRIORITY, ...shell] : shell
  const child = spawn(file!, args, {
    cwd: options.cwd,
    env: { ...options.env, ...family.env, TMPDIR: folder },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  // Linux may divide CPU time among sessions first, and each step is a session.
  const sessionPriority = `/proc/${child.pid}/autogroup`
  if (options.isBackground && existsSync(sessionPriority)) writeFileSync(sessionPriority, LOWEST_PRIORITY)
  for (const stream of [child.stdout, child.stderr]) stream.on('data', options.onOutput)
  const closed = new Promise((resolve) => child.once('close', resolve))

  let reason: string | undefined
  const kill = () => family.kill('SIGKILL', child.pid)
  const timers = [setTimeout(() => end(`not done after ${options.timeoutMs / 60_000} minutes`), options.timeoutMs)]
  const end = (why: string) => {
    reason ??= why
    family.kill('SIGTERM', child.pid)
    timers.push(setTimeout(kill, GRACE_MS))
  }
  const interrupt = () => end('interrupted')
  options.signal.addEventListener('abort', interrupt)
  process.on('exit', kill)
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals]
    kill()
    // A process that has escaped may keep the pipes open.
    await Promise.race([closed, new Promise((resolve) => timers.push(setTimeout(resolve, GRACE_MS)))])
    if (code !== 0) reason ??= `exit code ${code ?? 128 + constants.signals[signal]}`
    return { failure: reason, cpuSeconds: readCpuSeconds(timesFile) }
  } finally {
    for (const timer of timers) clearTimeout(timer)
    for (const stream of [child.stdout, child.stderr]) stream.destroy()
    options.signal.removeEventListener('abort', interrupt)
    process.off('exit', kill)
    rmSync(timesFile, { force: true })
    try {
      // The output of a failed step names logs in there.
      const isKept = reason !== undefined && !options.signal.aborted && readdirSync(folder).length > 0
      if (isKept) options.onOutput(Buffer.from(`The temporary files of this step are kept in ${folder}\n`))
      else rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
    } catch (error) {
      options.onOutput(Buffer.from(`${folder} could not be removed: ${(error as Error).message}\n`))
    }
  }
}

/** Adds up the output of bash's `times`, such as `1m2.500s`. A shell that was killed has written none. */
function readCpuSeconds(file: string): number {
  const times = existsSync(file) ? readFileSync(file, 'utf8').matchAll(/(\d+)m(\d+)/g) : []
  return [...times].reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0)
}

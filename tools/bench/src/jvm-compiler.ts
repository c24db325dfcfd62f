import { readdirSync, readFileSync } from 'node:fs'
import type { Column } from './report.ts'

export const compilerColumn: Column = { measure: 'compilerPercent', title: 'JIT %', digits: 0, better: 'less' }

/** A JVM is not warm while its compilers use this percentage of its CPU time, or more. */
export const WARM_COMPILER_PERCENT = 10

/** Returns the compilers' share of a process's CPU time, or undefined if it has none. */
export function computeCompilerPercent(compilerSeconds: number, totalSeconds: number): number | undefined {
  return compilerSeconds === 0 ? undefined : (100 * compilerSeconds) / totalSeconds
}

/**
 * Returns the CPU time of a JVM's JIT compiler threads. Benchmarks leave it out, because these threads are idle in a
 * long-running process. It is 0 for other programs, and on systems other than Linux.
 */
export function readCompilerSeconds(pid: number): number {
  if (process.platform !== 'linux') return 0
  let ticks = 0
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const [, fields] = readThreadStat(pid, thread).split(/\(C[12] CompilerThre\) /)
    // After the thread's name, the 12th and 13th fields are its user and system time, in hundredths of a second.
    for (const field of fields?.split(' ').slice(11, 13) ?? []) ticks += Number(field)
  }
  return ticks / 100
}

/** Returns an empty string if the thread has just ended. */
function readThreadStat(pid: number, thread: string): string {
  try {
    return readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8')
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return ''
    throw error
  }
}

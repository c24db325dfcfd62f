import { readFileSync } from 'node:fs'
import { runProgram } from './child-program.ts'

/** Returns the user and system CPU seconds that all threads of a process have used. */
export async function cpuSecondsOf(pid: number): Promise<number> {
  if (process.platform !== 'linux') return parsePsTime(await ps(pid, 'time='))
  // The command name is in parentheses and may itself contain spaces and parentheses, so parse from the last `)`.
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  // Fields 14 and 15 are utime and stime, in ticks. Every Linux that Node supports has 100 ticks per second.
  return (Number(fields[11]) + Number(fields[12])) / 100
}

export interface MemoryUse {
  residentBytes: number
  /** Peak resident memory, or current resident memory if the OS does not track the peak. */
  peakBytes: number
}

export async function memoryOf(pid: number): Promise<MemoryUse> {
  if (process.platform !== 'linux') {
    const residentBytes = Number((await ps(pid, 'rss=')).trim()) * 1024
    return { residentBytes, peakBytes: residentBytes }
  }
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const kilobytes = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(status)?.[1]) * 1024
  return { residentBytes: kilobytes('VmRSS'), peakBytes: kilobytes('VmHWM') }
}

/** Converts the `ps` format `[[days-]hours:]minutes:seconds[.hundredths]` to seconds. */
export function parsePsTime(text: string): number {
  const [clock = '', days = '0'] = text.trim().split('-').reverse()
  const seconds = clock.split(':').reduce((total, part) => total * 60 + Number(part), 0)
  return Number(days) * 86_400 + seconds
}

async function ps(pid: number, column: string): Promise<string> {
  const result = await runProgram('ps', ['-o', column, '-p', String(pid)])
  if (result.code !== 0) throw new Error(`ps found no process ${pid}`)
  return result.stdout.toString()
}

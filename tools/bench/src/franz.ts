import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, lastLines, runProgram, ToolError, workspaceFolder } from '@ottla/rig'

export type FranzCommand = 'produce' | 'request' | 'consume' | 'latency' | 'tail' | 'floor'

/** The flags of the driver in `drivers/franz`, in camel case. Its `options.go` describes them. */
export type FranzFlags = Readonly<Record<string, string | number | readonly number[] | undefined>>

export interface FranzResult {
  readonly records: number
  readonly seconds: number
  /** The CPU time of the processes in `brokerPid` during the measured work. Only Linux reports it. */
  readonly brokerCpuSeconds?: number
  /** The time in which a consumer of `tail` read the backlog. */
  readonly backlogSeconds?: number
  readonly p50Ms?: number
  readonly p99Ms?: number
  readonly p999Ms?: number
}

let built: Promise<string> | undefined

/** Returns the path of the franz-go driver, and compiles it if the cache has no build of the current sources. */
export function buildFranz(): Promise<string> {
  built ??= compile(join(workspaceFolder(), 'tools/bench/drivers/franz'))
  return built
}

export function formatFlags(flags: FranzFlags): string[] {
  return Object.entries(flags).flatMap(([name, values]) => {
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
    return [values ?? []].flat().map((value) => `-${flag}=${value}`)
  })
}

/** Runs the driver, which fails if a request fails or if a record is missing. */
export async function runFranz(command: FranzCommand, flags: FranzFlags): Promise<FranzResult> {
  const { code, stdout, stderr } = await runProgram(await buildFranz(), [command, ...formatFlags(flags)], {
    timeoutMs: 300_000,
  })
  if (code !== 0) throw new Error(`franz-go failed to run ${command}: ${lastLines(stderr, 5)}`)
  return JSON.parse(stdout.toString()) as FranzResult
}

async function compile(sources: string): Promise<string> {
  const hash = createHash('sha256')
  for (const name of readdirSync(sources).sort()) hash.update(readFileSync(join(sources, name)))
  const program = join(cacheFolder('franz'), `franz-${hash.digest('hex').slice(0, 16)}`)
  if (existsSync(program)) return program
  process.stderr.write('Compiling the franz-go driver.\n')
  const { code, stderr } = await runProgram('go', ['build', '-buildvcs=false', '-o', program, '.'], {
    cwd: sources,
    timeoutMs: 900_000,
  }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
    throw new ToolError('this benchmark uses the franz-go client and needs Go: install it from https://go.dev/dl')
  })
  if (code !== 0) throw new ToolError(`Go could not compile ${sources}:\n${lastLines(stderr, 20)}`)
  return program
}

import { type ChildProcess, fork } from 'node:child_process'
import { ToolError } from '@ottla/rig'
import { type CaseLine, type CaseResult, type Outcome, parseCase, readCaseLines } from './case.ts'

export interface ReplayOptions {
  readonly file?: readonly string[]
  readonly kind?: string
  readonly area?: readonly string[]
  readonly only?: readonly string[]
  readonly details?: boolean
  readonly parallel: number
  readonly timeout: number
}

const print = (line: string) => void process.stdout.write(`${line}\n`)

/** Replays the selected cases and prints the results. Returns whether all agree, apart from intended differences. */
export async function replaySql(folder: string, options: ReplayOptions): Promise<boolean> {
  const cases = readCaseLines(folder).filter((one) => isSelected(one, options))
  if (cases.length === 0) throw new ToolError(`${folder} has no case that matches the options`)
  const outcomes = new Map<CaseLine, Outcome>()
  const waiting = cases.toReversed()
  const work = async () => {
    const worker = new CaseWorker(options.timeout)
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const result = await worker.run(next.line)
      outcomes.set(next, result.outcome)
      if (result.outcome !== 'agrees') printResult(next, result, options.details === true)
    }
    worker.stop()
  }
  await Promise.all(Array.from({ length: options.parallel }, work))
  const count = (outcome: Outcome, among = cases) => among.filter((one) => outcomes.get(one) === outcome).length
  for (const area of new Set(cases.map((one) => one.area).sort())) {
    const inArea = cases.filter((one) => one.area === area)
    print(`  ${area}: ${count('agrees', inArea)} of ${inArea.length}`)
  }
  print(
    `${count('agrees')} of ${cases.length} cases agree; ${count('intended')} intended differences, ` +
      `${count('other-cause')} rejected for another cause, ${count('differs')} differ, ${count('crashed')} crashed or hung`,
  )
  return count('agrees') + count('intended') === cases.length
}

function isSelected({ file, kind, area, name }: CaseLine, options: ReplayOptions): boolean {
  const isFile = (wanted: string) => (wanted.endsWith('*') ? file.startsWith(wanted.slice(0, -1)) : wanted === file)
  return (
    (options.file?.some(isFile) ?? true) &&
    (options.kind ?? kind) === kind &&
    (options.area?.some((part) => area.includes(part)) ?? true) &&
    (options.only?.some((part) => name.includes(part)) ?? true)
  )
}

function printResult({ file, name, line }: CaseLine, { outcome, detail = '' }: CaseResult, hasDetails: boolean): void {
  if (!hasDetails) {
    print(`${outcome} [${file}] ${name}: ${detail.split('\n')[0]!.slice(0, 160)}`)
    return
  }
  print(`${outcome} [${file}] ${name}`)
  print([...parseCase(line).statements, detail].join('\n').replace(/^/gm, '    '))
}

/** Runs cases in a child process, which is replaced after a case has crashed it or made it hang. */
class CaseWorker {
  readonly #timeoutSeconds: number
  #child: ChildProcess | undefined

  constructor(timeoutSeconds: number) {
    this.#timeoutSeconds = timeoutSeconds
  }

  run(line: string): Promise<CaseResult> {
    this.#child ??= fork(process.argv[1]!, ['sql-worker'], { execArgv: ['--max-old-space-size=1024'] })
    const child = this.#child
    return new Promise((resolve) => {
      const finish = (result: CaseResult) => {
        clearTimeout(timer)
        child.off('message', finish).off('exit', onExit)
        if (result.outcome === 'crashed') {
          child.kill('SIGKILL')
          this.#child = undefined
        }
        resolve(result)
      }
      const onExit = (code: number | null, signal: string | null) =>
        finish({ outcome: 'crashed', detail: `the process ended with ${signal ?? code}` })
      const detail = `no result after ${this.#timeoutSeconds} s`
      const timer = setTimeout(finish, this.#timeoutSeconds * 1000, { outcome: 'crashed', detail })
      child.on('message', finish).on('exit', onExit)
      // If the message cannot be sent, the process has ended, which `onExit` or the timer reports.
      child.send(line, () => {})
    })
  }

  stop(): void {
    if (this.#child?.connected) this.#child.disconnect()
  }
}

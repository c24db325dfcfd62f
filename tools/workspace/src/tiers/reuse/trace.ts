import { spawnSync } from 'node:child_process'
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const TRACER = join(import.meta.dirname, '../../../trace-inputs.cjs')

/** The log of `trace-inputs.cjs` for one process and all that it starts. */
export class Trace {
  readonly #folder = mkdtempSync(join(tmpdir(), 'ottla-trace-'))
  readonly #log = join(this.#folder, 'log')
  readonly #flag = `--require ${JSON.stringify(join(this.#folder, 'preload.cjs'))}`
  #readBytes = 0

  /** `sharedWorker` is the script of a process that runs several test files, and so loads a module only for the first. */
  constructor(root: string, sharedWorker?: string) {
    const options = JSON.stringify({ root, log: this.#log, flag: this.#flag })
    const isSharedWorker = `process.argv[1] === ${JSON.stringify(sharedWorker ?? '')}`
    const script = `require(${JSON.stringify(TRACER)})({ ...${options}, isSharedWorker: ${isSharedWorker} })`
    writeFileSync(join(this.#folder, 'preload.cjs'), script)
    writeFileSync(this.#log, '')
    // Some tests run programs as another user.
    chmodSync(this.#folder, 0o755)
    chmodSync(this.#log, 0o622)
  }

  addTo(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
    return { ...env, NODE_OPTIONS: `${env.NODE_OPTIONS ?? ''} ${this.#flag}`.trim() }
  }

  /** Returns the distinct lines that were written since the last call. */
  takeLines(): string[] {
    if (!existsSync(this.#log) || existsSync(`${this.#log}.lost`)) return ['unknown its trace is incomplete']
    const bytes = readFileSync(this.#log)
    const end = bytes.lastIndexOf('\n') + 1
    const lines = bytes.toString('utf8', this.#readBytes, end).split('\n').slice(0, -1)
    this.#readBytes = end
    return [...new Set(lines)]
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

/** Checks that the tracer sees the modules that this version of Node.js loads, which depends on its internals. */
export function canTrace(): boolean {
  if (process.platform === 'win32') return false
  const root = join(TRACER, '..')
  const module = join(root, 'workspace.mjs')
  const trace = new Trace(root)
  spawnSync(process.execPath, ['--eval', 'import(process.argv[1])', module], { env: trace.addTo(process.env) })
  const lines = trace.takeLines()
  trace.remove()
  return lines.includes(`read ${module}`)
}

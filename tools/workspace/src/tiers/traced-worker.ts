import { join, relative } from 'node:path'
import { ForksPoolWorker, type PoolOptions, type WorkerRequest } from 'vitest/node'
import type { Input, Inputs } from './reuse/inputs.ts'
import { Trace } from './reuse/trace.ts'
import type { Scheduler } from './scheduler.ts'

export interface WorkerContext {
  readonly root: string
  /** Undefined if the run stores nothing. */
  readonly inputs: Inputs | undefined
  readonly scheduler: Scheduler
  readonly env: NodeJS.ProcessEnv
  onFileStart(file: string, worker: TracedWorker): void
  onFileEnd(file: string, inputs: Input[]): void
}

/** After a file with such an input, a new process costs less than running all later files again whenever that input changes. */
const WIDE_INPUT = /^(code|all|system|unknown|program|tree|names)\b|^\w+ docs\b|\.md$/
const NARROW_COUNT_MAX = 200

/**
 * A worker of vitest that reports the inputs of each test file. Its files share modules, and a module may keep what it has read.
 * A file therefore also has the inputs that the earlier files of its process have read.
 */
export class TracedWorker extends ForksPoolWorker {
  override readonly name = 'traced'
  /** The test files that this process has started. */
  readonly files: string[] = []
  readonly #context: WorkerContext
  readonly #trace: Trace | undefined
  readonly #read = new Set<Input>()
  #isReusable = true
  #endTurn = () => {}
  #isStopped = false

  constructor(options: PoolOptions, context: WorkerContext) {
    super(options)
    this.#context = context
    this.#trace = context.inputs && new Trace(context.root, join(options.distPath, 'workers/forks.js'))
    const env = { ...this.env, ...context.env }
    this.env = this.#trace?.addTo(env) ?? env
  }

  canReuse(): boolean {
    return this.#isReusable
  }

  override send(message: WorkerRequest): void {
    if (message.type !== 'run') {
      super.send(message)
      return
    }
    void this.#context.scheduler.run(async () => {
      if (this.#isStopped) return
      const file = relative(this.#context.root, message.context.files[0]!.filepath).replaceAll('\\', '/')
      this.files.push(file)
      this.#context.onFileStart(file, this)
      super.send(message)
      await new Promise<void>((resolve) => {
        this.#endTurn = resolve
      })
    })
  }

  override async start(): Promise<void> {
    await super.start()
    this.on('message', (message: { type?: string }) => {
      if (message?.type !== 'testfileFinished') return
      const file = this.files.at(-1)!
      this.#context.onFileEnd(file, this.#collectInputs(file))
      this.#endTurn()
    })
    this.on('exit', () => {
      this.#isStopped = true
      this.#endTurn()
    })
  }

  /** Call it only when the run has ended, because a process that outlives this worker cannot start without its trace. */
  removeTrace(): void {
    this.#trace?.remove()
  }

  #collectInputs(file: string): Input[] {
    const { inputs } = this.#context
    if (inputs === undefined || this.#trace === undefined) return []
    const imported = inputs.graph.reach(file)
    // The graph finds these modules for every file that needs them, so later files need not inherit them.
    const isImported = (input: Input) => input.startsWith('module ') && imported.has(input.slice('module '.length))
    const lines = this.#trace
      .takeLines()
      .filter((line) => !isImported(line.replace(`shared-read ${this.#context.root}/`, 'module ')))
    const added = new Set(
      lines.flatMap((line) => inputs.fromTrace(line)).filter((one) => !isImported(one) && !this.#read.has(one)),
    )
    for (const input of added) this.#read.add(input)
    if (added.size > NARROW_COUNT_MAX || [...added].some((input) => WIDE_INPUT.test(input))) this.#isReusable = false

    // A computed import leaves no trace if an earlier file has loaded its module, or if vitest's own process reads it.
    const computing = [...imported].filter((module) => inputs.graph.hasComputedImport(module))
    if (computing.some((module) => !module.includes('/dist/'))) return [...this.#read, 'code']
    return [...this.#read, ...(computing.length > 0 ? this.files : [file]).map((one) => `module ${one}`)]
  }
}

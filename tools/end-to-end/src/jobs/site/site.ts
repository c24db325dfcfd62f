import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { type BrokerProgram, lastLines, makeTemporaryFolder, Relay, runProgram } from '@ottla/rig'
import { Observer, Violation, type Watched } from '../observer.ts'
import { Supervised } from './supervised.ts'

/** After a failure, these tell results that are late or blocked from results that were lost. */
const INSPECTIONS = [
  'groups describe --all-groups',
  'transactions list',
  'transactions find-hanging --broker-id 1 --max-transaction-timeout 1',
]
const INSPECTION_TIMEOUT_MS = 30_000

/** A process of a job, or its route to a server. */
export interface Part {
  readonly port?: number | undefined
  readonly output?: string
  readonly exitCount?: number
  start(): Promise<void>
  ready?(): Promise<void>
  stop(): Promise<void>
  kill?(): Promise<void>
}

/** The place where one cell runs: a copy of the job's project, its environment, and everything that was started for it. */
export class Site {
  readonly folder = makeTemporaryFolder('ottla-job-')
  readonly brokerProgram: BrokerProgram
  /** The environment of all commands. It inherits no profile, address or credential from the caller. */
  readonly env: Record<string, string> = {
    PATH: [join(this.folder, 'node_modules/.bin'), dirname(process.execPath), process.env.PATH].join(delimiter),
    HOME: this.folder,
    AWS_EC2_METADATA_DISABLED: 'true',
  }
  readonly #parts = new Map<string, Part>()
  readonly #disturbed = new Set<string>()
  readonly #cleanups: (() => unknown)[] = []
  #job: Watched | undefined
  #commands = ''
  #mayExit = true

  /** `project` is an installed and built example. */
  constructor(project: string, brokerProgram: BrokerProgram) {
    this.brokerProgram = brokerProgram
    this.defer(() => rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 }))
    const filter = (path: string) =>
      !['node_modules', 'vendor', 'data', 'cluster'].includes(basename(path)) || path === project
    cpSync(project, this.folder, { recursive: true, filter })
    symlinkSync(join(project, 'node_modules'), join(this.folder, 'node_modules'))
  }

  /** The names of the parts, in the order in which they were added. */
  get partNames(): string[] {
    return [...this.#parts.keys()]
  }

  add(name: string, part: Part): void {
    this.#parts.set(name, part)
  }

  part(name: string): Part {
    const part = this.#parts.get(name)
    if (part === undefined) throw new Error(`the job has no part named ${name}`)
    return part
  }

  /** Returns a part that an event is about to break, and excuses the errors of the readers that need it. */
  disturb(name: string): Part {
    this.excuse(name)
    return this.part(name)
  }

  excuse(name: string): void {
    this.#disturbed.add(name)
  }

  /** Makes `checkExits` fail if any process of the cell has exited by itself. */
  forbidExits(): void {
    this.#mayExit = false
  }

  checkExits(): void {
    const exited = this.partNames.filter((name) => this.part(name).exitCount)
    if (!this.#mayExit && exited.length > 0) throw new Violation(`these processes have exited: ${exited.join(', ')}`)
  }

  /** Starts a shell command that keeps running, and waits until `readyUrl` responds with a success. */
  async serve(name: string, command: string, readyUrl?: string): Promise<void> {
    const part = new Supervised(name, command, { cwd: this.folder, env: this.env }, readyUrl)
    this.add(name, part)
    this.defer(() => part.kill())
    await part.start()
    await part.ready()
  }

  /** Returns the port through which the job reaches a server. The observer uses the server's own port. */
  async route(name: string, port: number): Promise<number> {
    const relay = await Relay.open(port)
    this.add(name, relay)
    this.defer(() => relay.stop())
    return relay.port
  }

  observe(job: Watched): Observer {
    const observer = new Observer(job, this.#disturbed)
    this.#job = job
    this.defer(() => observer.stop())
    return observer
  }

  async attempt(command: string, timeoutMs?: number): Promise<{ code: number; stdout: string; output: string }> {
    const options = { cwd: this.folder, env: this.env, ...(timeoutMs !== undefined && { timeoutMs }) }
    const { code, stdout, stderr } = await runProgram('sh', ['-c', command], options)
    const output = `${stdout}${stderr}`.trim()
    this.#commands += `${new Date().toISOString()} $ ${command}\n${output}\n`
    return { code, stdout: String(stdout), output }
  }

  /** Runs a shell command of the job's user, which must succeed. */
  async run(command: string): Promise<string> {
    const { code, stdout, output } = await this.attempt(command)
    if (code !== 0) throw new Violation(`\`${command}\` failed: ${lastLines(output, 4)}`)
    return stdout
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8')
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text)
  }

  edit(file: string, before: string, after: string): void {
    const text = this.read(file)
    if (!text.includes(before)) throw new Error(`${file} no longer contains ${before}`)
    this.write(
      file,
      text.replace(before, () => after),
    )
  }

  /** Returns the job's status and the output of its commands and processes, to explain a failure. */
  async collectLogs(): Promise<string> {
    const status = await this.#job?.status().then(({ text }) => text, String)
    const inspect = (command: string) =>
      this.attempt(`exec ottla ${command}`, INSPECTION_TIMEOUT_MS).catch((error: unknown) => {
        this.#commands += `$ ottla ${command}\n${error}\n`
      })
    if (this.env.OTTLA_BOOTSTRAP_SERVER !== undefined) await Promise.all(INSPECTIONS.map(inspect))
    const logs = [...this.#parts].map(([name, { output }]) => [name, output])
    return [['status', status], ['commands', this.#commands], ...logs]
      .map(([name, text]) => (text ? `==== ${name}\n${text}\n` : ''))
      .join('')
  }

  defer(cleanup: () => unknown): void {
    this.#cleanups.unshift(cleanup)
  }

  async dispose(): Promise<void> {
    const errors: unknown[] = []
    for (const cleanup of this.#cleanups)
      await Promise.resolve()
        .then(cleanup)
        .catch((error) => errors.push(error))
    if (errors.length > 0) throw new AggregateError(errors, `could not clean up ${this.folder}: ${errors.join('; ')}`)
  }
}

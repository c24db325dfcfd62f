import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { adopt, lastLines } from '../child-program.ts'
import { freePort } from '../free-port.ts'
import { findJava, kafkaConnectJars } from '../java.ts'
import { ottlaFile } from '../ottla-program.ts'
import { ToolError } from '../tool-error.ts'

type Settings = Readonly<Record<string, string>>

/** The command that runs a Connect worker, either Ottla's or Kafka's. */
export interface ConnectProgram {
  readonly name: string
  readonly file: string
  /** The arguments that precede the properties file. */
  readonly args: readonly string[]
}

export interface ConnectProcessOptions {
  readonly bootstrap: string
  readonly groupId: string
  /** The directory for the worker's properties file. */
  readonly folder: string
  readonly settings?: Settings
}

export interface TaskState {
  readonly state: string
  readonly worker_id: string
  readonly trace?: string
}

const PATIENCE_MS = 180_000
const LOOK_EVERY_MS = 50
const OUTPUT_KEPT = 64 * 1024

export function ottlaConnect(): ConnectProgram {
  return { name: 'ottla', file: process.execPath, args: [ottlaFile(), 'connect-distributed'] }
}

/** Describes Kafka's Connect worker. The JVM flags default to those of Kafka's start script. */
export async function kafkaConnect(
  version: string,
  flags: readonly string[] = ['-Xms256M', '-Xmx2G'],
): Promise<ConnectProgram> {
  const { java } = await findJava()
  const classPath = `${await kafkaConnectJars(version)}/*`
  return {
    name: `kafka ${version}`,
    file: java,
    args: [...flags, '-cp', classPath, 'org.apache.kafka.connect.cli.ConnectDistributed'],
  }
}

/** A distributed Connect worker process that can be stopped, killed and restarted on the same port. */
export class ConnectProcess {
  readonly name: string
  readonly workerId: string
  readonly #program: ConnectProgram
  readonly #file: string
  #child: ChildProcess | undefined
  #output = ''

  /** Writes the worker's properties file without starting the worker. */
  static async prepare(program: ConnectProgram, options: ConnectProcessOptions): Promise<ConnectProcess> {
    return new ConnectProcess(program, options, await freePort())
  }

  private constructor(program: ConnectProgram, options: ConnectProcessOptions, port: number) {
    this.name = program.name
    this.workerId = `127.0.0.1:${port}`
    this.#program = program
    this.#file = join(options.folder, `worker-${port}.properties`)
    const settings = { ...connectSettings(options), listeners: `http://${this.workerId}` }
    writeFileSync(
      this.#file,
      Object.entries(settings)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    )
  }

  get pid(): number {
    if (this.#child?.pid === undefined) throw new Error(`${this.workerId} is not running`)
    return this.#child.pid
  }

  /** Starts the worker and waits until it has joined its group. */
  async start(): Promise<void> {
    const child = spawn(this.#program.file, [...this.#program.args, this.#file], { stdio: ['ignore', 'pipe', 'pipe'] })
    adopt(child)
    this.#child = child
    child.once('exit', () => {
      this.#child = undefined
    })
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        this.#output = (this.#output + chunk.toString()).slice(-OUTPUT_KEPT)
      })
    }
    await this.until('its start', () => this.request('GET /health'))
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.#child?.kill(signal)) await once(this.#child, 'exit')
  }

  /** Sends a REST request. Throws unless the response status indicates success. */
  async request<T>(request: string, body?: unknown): Promise<T> {
    const [method = '', path] = request.split(' ')
    const content = body === undefined ? {} : { body: JSON.stringify(body) }
    const response = await fetch(`http://${this.workerId}${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      ...content,
    })
    const text = await response.text()
    if (!response.ok) throw new ToolError(`${this.name} answered ${request} with ${response.status}: ${text}`)
    return JSON.parse(text || '{}') as T
  }

  /** Creates or updates a connector. Retries, because Kafka's worker rejects changes during a rebalance. */
  put(name: string, config: Settings): Promise<void> {
    return this.until(`the connector ${name}`, () => this.request(`PUT /connectors/${name}/config`, config))
  }

  /** Returns the task states of all connectors in the cluster. */
  async tasks(): Promise<TaskState[]> {
    const all = await this.request<Record<string, { status: { tasks: TaskState[] } }>>('GET /connectors?expand=status')
    return Object.values(all).flatMap(({ status }) => status.tasks)
  }

  /** Waits until `taskCount` tasks are running, spread evenly over the workers. */
  untilShared(taskCount: number, workers: readonly ConnectProcess[]): Promise<void> {
    return this.until(`${taskCount} tasks on ${workers.length} workers`, async () => {
      const tasks = await this.tasks()
      const counts = workers.map(
        ({ workerId }) => tasks.filter((task) => task.state === 'RUNNING' && task.worker_id === workerId).length,
      )
      if (counts.reduce((sum, count) => sum + count) === taskCount && Math.max(...counts) - Math.min(...counts) <= 1)
        return true
      throw new Error(`they run ${counts.join(', ')}. ${tasks.find(({ trace }) => trace)?.trace ?? ''}`)
    })
  }

  /** Waits until `check` returns a truthy value without throwing. */
  async until(what: string, check: () => unknown, patienceMs = PATIENCE_MS): Promise<void> {
    let reason = ''
    for (const endMs = performance.now() + patienceMs; performance.now() < endMs && this.#child !== undefined;) {
      try {
        if (await check()) return
      } catch (error) {
        reason = String(error)
      }
      await delay(LOOK_EVERY_MS)
    }
    throw new ToolError(
      `${this.name} at ${this.workerId}: gave up waiting for ${what}. ${reason}\n${lastLines(this.#output, 20)}`,
    )
  }
}

/** Returns worker settings for a Connect cluster that uses a single broker. */
export function connectSettings({ bootstrap, groupId, settings }: Omit<ConnectProcessOptions, 'folder'>): Settings {
  const topics = ['config', 'offset', 'status'].flatMap((kind) => [
    [`${kind}.storage.topic`, `${groupId}-${kind}`],
    [`${kind}.storage.replication.factor`, '1'],
  ])
  return {
    'bootstrap.servers': bootstrap,
    'group.id': groupId,
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'plugin.discovery': 'service_load',
    'scheduled.rebalance.max.delay.ms': '0',
    ...Object.fromEntries(topics),
    ...settings,
  }
}

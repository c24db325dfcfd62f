import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import {
  adopt,
  findJava,
  kafkaJars,
  lastLines,
  makeTemporaryFolder,
  runProgram,
  ToolError,
  workspaceFolder,
} from '@ottla/rig'

/** The loads and their arguments are documented in `drivers/production`. */
export interface JavaLoad {
  readonly name: 'stream' | 'transactions'
  readonly arguments: Readonly<Record<string, string | number>>
  /** The client settings that are needed to connect. */
  readonly connection: Readonly<Record<string, string>>
}

export interface LoadFigures {
  /** The number of records that were produced, or of transactions. */
  readonly count: number
  readonly seconds: number
  readonly p50Ms?: number
  readonly p99Ms?: number
  readonly p999Ms?: number
}

/** A large young generation keeps the clients' own garbage collection rare, because it adds to the latencies. */
const JVM_FLAGS = ['-Xms2G', '-Xmx2G', '-Xmn1500M', '-XX:+UseParallelGC', '-XX:+AlwaysPreTouch']

/** A JVM that runs loads with Apache Kafka's producer and consumer, one at a time. */
export class JavaClients {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #closed: Promise<unknown>
  readonly #folder: string
  readonly #lines: AsyncIterator<string>
  #errorOutput = ''

  static async launch(kafkaVersion: string, recordBytes: number): Promise<JavaClients> {
    const [{ java }, jars] = [await findJava(), join(await kafkaJars(kafkaVersion), '*')]
    const folder = makeTemporaryFolder('ottla-bench-')
    const sourceFolder = join(workspaceFolder(), 'tools/bench/drivers/production')
    const sources = readdirSync(sourceFolder).map((name) => join(sourceFolder, name))
    const javac = ['-XX:TieredStopAtLevel=1', '-cp', jars, 'com.sun.tools.javac.Main', '-proc:none', '-d', folder]
    const { code, stderr } = await runProgram(java, [...javac, ...sources])
    if (code !== 0) {
      rmSync(folder, { recursive: true })
      throw new ToolError(`the Java driver does not compile; it needs a JDK and Kafka 4:\n${lastLines(stderr, 20)}`)
    }
    const classPath = [folder, jars].join(delimiter)
    return new JavaClients(spawn(java, [...JVM_FLAGS, '-cp', classPath, 'Driver', String(recordBytes)]), folder)
  }

  private constructor(child: ChildProcessWithoutNullStreams, folder: string) {
    adopt(child)
    this.#child = child
    this.#closed = once(child, 'close')
    this.#folder = folder
    this.#lines = createInterface(child.stdout)[Symbol.asyncIterator]()
    child.stderr.on('data', (chunk) => {
      this.#errorOutput += chunk
    })
  }

  get pid(): number {
    return this.#child.pid!
  }

  /**
   * Runs a load. `measure` is called when its clients are connected, and must call `work`, which resolves before the
   * final checks and before the clients close.
   */
  async run<Use>(load: JavaLoad, measure: (work: () => Promise<void>) => Promise<Use>): Promise<[LoadFigures, Use]> {
    const file = join(this.#folder, 'load.properties')
    const connection = Object.entries(load.connection).map(([name, value]) => [`client.${name}`, value])
    const entries = [...Object.entries(load.arguments), ...connection]
    writeFileSync(file, entries.map(([name, value]) => `${name}=${value}\n`).join(''))
    await this.#command(`${load.name} ${file}`, 'ready')
    const use = await measure(() => this.#command('go', 'done'))
    return [JSON.parse(await this.#nextLine()), use]
  }

  async dispose(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#closed
    rmSync(this.#folder, { recursive: true })
  }

  async #command(line: string, expected: string): Promise<void> {
    this.#child.stdin.write(`${line}\n`)
    const response = await this.#nextLine()
    // The clients log only errors, and they log them to stdout.
    if (response !== expected) throw new ToolError(`the Java clients logged an error: ${response}`)
  }

  async #nextLine(): Promise<string> {
    const { done, value } = await this.#lines.next()
    if (!done) return value
    await this.#closed
    throw new ToolError(`the Java clients failed:\n${lastLines(this.#errorOutput, 40)}`)
  }
}

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { cacheFolder, findJava, kafkaStreamsTestJars, lastLines, QUICK_START_FLAGS, workspaceFolder } from '@ottla/rig'
import type { RecordedProgram } from '../recorded.ts'
import type { Trial } from './random-program.ts'

interface Jvm {
  readonly child: ChildProcessWithoutNullStreams
  readonly lines: AsyncIterator<string>
  readonly stateDir: string
  errors: string
  timeoutMs: number
}

/** The error recorded when a program sends Kafka Streams into an endless loop. */
export const KAFKA_HANGS = 'no result in time'
const PROGRAM_TIMEOUT_MS = 20_000
const FIRST_PROGRAM_TIMEOUT_MS = 180_000

const hashOf = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 24)

/**
 * Runs programs in Kafka's TopologyTestDriver. Results are cached on disk, and a JVM starts at the first cache miss.
 */
export class KafkaRecorder {
  readonly #version: string
  readonly #source = join(workspaceFolder(), 'tools/conformance/drivers/StreamsRecorder.java')
  readonly #cacheFile: string
  readonly #cache = new Map<string, string>()
  #jvm: Jvm | undefined

  constructor(version: string) {
    this.#version = version
    this.#cacheFile = join(cacheFolder('streams-fuzz', version), `${hashOf(readFileSync(this.#source, 'utf8'))}.tsv`)
    if (!existsSync(this.#cacheFile)) return
    for (const line of readFileSync(this.#cacheFile, 'utf8').split('\n')) {
      const [key, result, end] = line.split('\t')
      // Ignore a partial line left by a killed run.
      if (end === 'end') this.#cache.set(key!, result!)
    }
  }

  async record(trial: Trial): Promise<RecordedProgram> {
    const { program, config, input } = trial
    const job = JSON.stringify({ program, config, input })
    const key = hashOf(job)
    let result = this.#cache.get(key)
    if (result === undefined) {
      result = await this.#run(job)
      // A busy machine can cause a timeout too. An endless loop also recurs in a new JVM, which gets more time.
      if (result.includes(KAFKA_HANGS)) result = await this.#run(job)
      this.#cache.set(key, result)
      // Do not cache a timeout on disk, because a busy machine may have caused it.
      if (!result.includes(KAFKA_HANGS)) appendFileSync(this.#cacheFile, `\n${key}\t${result}\tend`)
    }
    return { stores: {}, ...JSON.parse(result), ...trial } as RecordedProgram
  }

  async close(): Promise<void> {
    if (this.#jvm === undefined) return
    const { child, stateDir } = this.#jvm
    child.stdin.end()
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit')
    rmSync(stateDir, { recursive: true })
  }

  async #run(job: string): Promise<string> {
    this.#jvm ??= await this.#start()
    this.#jvm.child.stdin.write(`${job}\n`)
    const { child, lines, stateDir } = this.#jvm
    let isStuck = false
    const watchdog = setTimeout(() => {
      isStuck = true
      child.kill('SIGKILL')
    }, this.#jvm.timeoutMs)
    const { done, value } = await lines.next()
    clearTimeout(watchdog)
    this.#jvm.timeoutMs = PROGRAM_TIMEOUT_MS
    if (isStuck) {
      this.#jvm = undefined
      rmSync(stateDir, { recursive: true })
      return JSON.stringify({ describe: null, output: [], internal: [], error: { at: 'build', message: KAFKA_HANGS } })
    }
    if (done) throw new Error(`Kafka's test driver has exited: ${lastLines(this.#jvm.errors, 20)}`)
    return value
  }

  async #start(): Promise<Jvm> {
    const [{ java }, jars] = [await findJava(), await kafkaStreamsTestJars(this.#version)]
    const stateDir = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'ottla-streams-fuzz-'))
    const logConfig = join(stateDir, 'log4j2.properties')
    writeFileSync(logConfig, 'rootLogger.level = off\n')
    const flags = [...QUICK_START_FLAGS, '-Xmx1g', `-Dlog4j2.configurationFile=${logConfig}`]
    const child = spawn(java, [...flags, '-cp', join(jars, '*'), this.#source, stateDir])
    const jvm = {
      child,
      stateDir,
      errors: '',
      timeoutMs: FIRST_PROGRAM_TIMEOUT_MS,
      lines: createInterface(child.stdout)[Symbol.asyncIterator](),
    }
    child.stderr.on('data', (data: Buffer) => {
      jvm.errors = (jvm.errors + data.toString()).slice(-8192)
    })
    return jvm
  }
}

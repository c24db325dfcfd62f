import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { BrokerProcess } from '../broker-process.ts'
import { adopt, lastLines } from '../child-program.ts'
import { findJava, kafkaMirrorJars } from '../java.ts'
import { ottlaFile } from '../ottla-program.ts'
import { ToolError } from '../tool-error.ts'
import type { ConnectProgram } from './connect-process.ts'

const PATIENCE_MS = 180_000
const LOOK_EVERY_MS = 50
const OUTPUT_KEPT = 64 * 1024
const REPLICATED = [
  '',
  'checkpoints.topic.',
  'heartbeats.topic.',
  'offset-syncs.topic.',
  'config.storage.',
  'offset.storage.',
  'status.storage.',
]

export function ottlaMirror(): ConnectProgram {
  return { name: 'ottla', file: process.execPath, args: [ottlaFile(), 'connect-mirror-maker'] }
}

/** Describes Kafka's MirrorMaker 2. The JVM flags default to those of Kafka's start script. */
export async function kafkaMirror(
  version: string,
  flags: readonly string[] = ['-Xms256M', '-Xmx2G'],
): Promise<ConnectProgram> {
  const classPath = `${await kafkaMirrorJars(version)}/*`
  const args = [...flags, '-cp', classPath, 'org.apache.kafka.connect.mirror.MirrorMaker']
  return { name: `kafka ${version}`, file: (await findJava()).java, args }
}

/** A MirrorMaker that replicates from the cluster `a` to the cluster `b`, each a single broker. */
export class MirrorProcess {
  readonly name: string
  readonly #child: ChildProcess
  #output = ''

  constructor(program: ConnectProgram, [a, b]: readonly [BrokerProcess, BrokerProcess], lines: readonly string[] = []) {
    const file = join(b.folder, 'mm2.properties')
    const settings = [
      'clusters=a,b',
      `a.bootstrap.servers=${a.bootstrap}`,
      `b.bootstrap.servers=${b.bootstrap}`,
      'a->b.enabled=true',
      'b->a.emit.heartbeats.enabled=false',
      'b.plugin.discovery=service_load',
      ...REPLICATED.map((prefix) => `${prefix}replication.factor=1`),
      ...lines,
    ]
    writeFileSync(file, settings.join('\n'))
    this.name = program.name
    this.#child = spawn(program.file, [...program.args, file], { stdio: ['ignore', 'pipe', 'pipe'] })
    adopt(this.#child)
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.#output = `${this.#output}${text}`.slice(-OUTPUT_KEPT)
      })
    }
  }

  get pid(): number {
    return this.#child.pid!
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.#child.kill(signal)) await once(this.#child, 'exit')
  }

  async until(what: string, holds: () => Promise<unknown>): Promise<void> {
    const endMs = performance.now() + PATIENCE_MS
    while (!(await holds())) {
      if (performance.now() > endMs || this.#child.exitCode !== null)
        throw new ToolError(
          `the MirrorMaker of ${this.name}: gave up waiting for ${what}\n${lastLines(this.#output, 20)}`,
        )
      await delay(LOOK_EVERY_MS)
    }
  }
}

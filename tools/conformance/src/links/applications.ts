import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { adopt, findJava, kafkaStreamsTestJars, QUICK_START_FLAGS, until, workspaceFolder } from '@ottla/rig'

/** One run of `drivers/LinkApplications.java`. */
export class Applications {
  readonly sent: string[] = []
  readonly read: string[] = []
  readonly #stopped: string[] = []
  readonly #child: ChildProcessWithoutNullStreams
  #errors = ''

  /** Each run has its own state directory, so Streams restores its store from the changelog. */
  static async start(folder: string, name: string, settings: Readonly<Record<string, string>>): Promise<Applications> {
    const file = join(folder, `${name}-applications.properties`)
    writeFileSync(
      file,
      Object.entries(settings)
        .map((entry) => entry.join('='))
        .join('\n'),
    )
    const child = spawn((await findJava()).java, [
      ...['-Xmx384M', ...QUICK_START_FLAGS, '-cp', join(await kafkaStreamsTestJars('4.4.0'), '*')],
      ...[join(workspaceFolder(), 'tools/conformance/drivers/LinkApplications.java'), file, name, join(folder, name)],
    ])
    return new Applications(child)
  }

  private constructor(child: ChildProcessWithoutNullStreams) {
    this.#child = child
    adopt(child)
    const lists = new Map([
      ['sent', this.sent],
      ['read', this.read],
      ['stopped', this.#stopped],
    ])
    createInterface(child.stdout).on('line', (line) => {
      const [kind = '', value = ''] = line.split(' ')
      lists.get(kind)?.push(value)
    })
    child.stderr.on('data', (chunk: Buffer) => {
      this.#errors = (this.#errors + chunk.toString().replace(/^\s+at .*\n/gm, '')).slice(-2_000)
    })
  }

  /** Waits for a condition, and rejects early if the applications fail. */
  async until(condition: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const check = async () => {
      if (this.#child.exitCode) throw new Error(`the applications have failed: ${this.#errors}`)
      return holds()
    }
    // On a busy machine, three Kafka nodes and a Streams application need minutes for the first result.
    await until(condition, check, { withinMs: 600_000, intervalMs: 1_000 })
  }

  /** Waits until both producers have written more. */
  async produceMore(): Promise<void> {
    const start = this.sent.length
    const countOf = (prefix: string) => this.sent.slice(start).filter((value) => value.startsWith(prefix)).length
    await this.until('the producers write', () => countOf('order') >= 500 && countOf('debit') >= 3)
  }

  async stop(part: 'producers' | 'consumers'): Promise<void> {
    this.#child.stdin.write(`${part}\n`)
    await this.until(`the ${part} stop`, () => this.#stopped.includes(part))
  }

  dispose(): void {
    this.#child.kill('SIGKILL')
  }
}

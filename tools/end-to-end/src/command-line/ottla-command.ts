import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'

/** An `ottla` command in its own process, with simulated typing, output capture and Ctrl-C. */
export class OttlaCommand {
  /** The command's stdout so far. */
  output = ''
  errors = ''
  readonly #child: ChildProcess
  readonly #ended: Promise<unknown[]>

  constructor(...args: readonly string[]) {
    this.#child = spawn(process.execPath, [join(workspaceFolder(), 'apps/cli/bin/ottla.js'), ...args])
    this.#ended = once(this.#child, 'close')
    this.#child.stdout?.on('data', (chunk: Buffer) => {
      this.output += chunk.toString('latin1')
    })
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.errors += chunk.toString()
    })
  }

  /** Writes to the command's stdin, one byte per character. */
  type(text: string): void {
    this.#child.stdin?.write(text, 'latin1')
  }

  /** Closes the command's stdin, as Ctrl-D does. */
  endInput(): void {
    this.#child.stdin?.end()
  }

  /** Waits until the command prints this text. Rejects if it exits first. */
  async printed(text: string): Promise<void> {
    while (!this.output.includes(text)) {
      const ended = this.#ended.then(([code]) => {
        if (this.output.includes(text)) return
        throw new Error(`it ended with ${code} and has not printed ${JSON.stringify(text)}: ${this.errors}`)
      })
      await Promise.race([once(this.#child.stdout!, 'data'), ended])
    }
  }

  signal(name: 'SIGINT' | 'SIGTERM' | 'SIGKILL' | 'SIGUSR2' | 'SIGHUP'): void {
    this.#child.kill(name)
  }

  /** Returns the exit code, or `null` if a signal ended the command. */
  async exitCode(): Promise<number | null> {
    const [code] = await this.#ended
    return code as number | null
  }
}

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ToolError } from '../tool-error.ts'
import type { ConnectProcess } from './connect-process.ts'

/**
 * A pipeline of Connect's FileStream connectors that copies numbered lines from a file through a topic to another file.
 */
export class FilePipe {
  readonly topic: string
  lineCount = 0
  readonly #input: string
  readonly #output: string

  constructor(folder: string, topic: string) {
    this.topic = topic
    this.#input = join(folder, `${topic}.in`)
    this.#output = join(folder, `${topic}.out`)
    for (const file of [this.#input, this.#output]) writeFileSync(file, '')
  }

  async create(worker: ConnectProcess): Promise<void> {
    const { topic } = this
    await worker.put(`${topic}-source`, { 'connector.class': 'FileStreamSource', file: this.#input, topic })
    await worker.put(`${topic}-sink`, {
      'connector.class': 'FileStreamSink',
      file: this.#output,
      topics: topic,
      'consumer.override.isolation.level': 'read_committed',
      'consumer.override.session.timeout.ms': '6000',
    })
  }

  append(count: number): void {
    appendFileSync(this.#input, Array.from({ length: count }, () => `<${++this.lineCount}>\n`).join(''))
  }

  /** Returns the lines that the sink has written, except those cut short by a kill. */
  received(): string[] {
    return readFileSync(this.#output, 'utf8').match(/<\d+>/g) ?? []
  }

  get isThrough(): boolean {
    return readFileSync(this.#output).includes(`<${this.lineCount}>`)
  }

  /** Counts duplicate lines. Throws if a line is missing or out of order. */
  repeatsIn(lines: readonly string[]): number {
    let highest = 0
    for (const line of lines) {
      const number = Number(line.slice(1, -1))
      if (!(number <= highest + 1)) throw new ToolError(`${this.topic}: ${line} follows <${highest}>`)
      highest = Math.max(highest, number)
    }
    if (highest !== this.lineCount)
      throw new ToolError(`${this.topic}: only ${highest} of ${this.lineCount} lines arrived`)
    return lines.length - highest
  }
}

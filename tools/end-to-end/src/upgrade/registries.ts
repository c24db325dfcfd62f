import { AppProcess } from '@ottla/rig'
import { PATIENCE_MS } from '../cluster/topic.ts'
import type { Registered } from '../registry/registering-client.ts'

/** Schema registries that share a topic, and whose builds can be replaced one at a time. */
export class Registries {
  readonly urls: readonly string[]
  readonly #bootstrap: string
  readonly #processes: AppProcess[] = []

  constructor(bootstrap: string, ports: readonly number[]) {
    this.#bootstrap = bootstrap
    this.urls = ports.map((port) => `http://127.0.0.1:${port}`)
  }

  /** Starts a registry from a `bin/ottla.js`, after a clean stop of its predecessor. */
  async run(index: number, file: string): Promise<void> {
    await this.#processes[index]?.stop()
    const flags = ['--bootstrap-server', this.#bootstrap, '--listen', new URL(this.urls[index]!).host]
    const started = new AppProcess(`registry ${index + 1}`, process.execPath, [
      file,
      'schema-registry',
      'start',
      ...flags,
    ])
    this.#processes[index] = started
    await started.printed(/schema registry on /, PATIENCE_MS)
  }

  /** Returns the schema versions of all topics, as the last registry reports them. */
  async topicSchemas(): Promise<Registered[]> {
    const response = await fetch(`${this.urls.at(-1)}/schemas`)
    if (!response.ok) throw new Error(`${response.url} returned ${response.status}: ${await response.text()}`)
    return ((await response.json()) as Registered[])
      .filter(({ subject }) => subject.endsWith('-value'))
      .map(({ subject, version, id, schema }) => ({ subject, version, id, schema }))
  }

  requireAlive(): void {
    for (const one of this.#processes) one.requireAlive()
  }

  async kill(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.kill()))
  }
}

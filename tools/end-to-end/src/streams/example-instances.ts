import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { AppProcess, type BrokerProcess, workspaceFolder } from '@ottla/rig'

const START_MS_MAX = 180_000

/** The processes of one Streams example, each with its own state directory. */
export class ExampleInstances {
  readonly #example: string
  readonly #broker: BrokerProcess
  readonly #processes: AppProcess[]

  constructor(example: string, broker: BrokerProcess, count: number) {
    this.#example = example
    this.#broker = broker
    this.#processes = Array.from({ length: count }, (_, index) => this.#start(index))
  }

  /** Waits until all instances have connected, because the example exits if no broker is reachable at startup. */
  async connected(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.printed(/ is rebalancing/, START_MS_MAX)))
  }

  async running(): Promise<void> {
    await Promise.all(
      this.#processes.map((one) => one.printed(/ is running\n(?![\s\S]* is rebalancing)/, START_MS_MAX)),
    )
  }

  requireAlive(): void {
    for (const one of this.#processes) one.requireAlive()
  }

  async killAndRestart(index: number, { losesDisk }: { readonly losesDisk: boolean }): Promise<void> {
    this.requireAlive()
    await this.#processes[index]!.kill()
    if (losesDisk) rmSync(this.#stateDir(index), { recursive: true, force: true })
    this.#processes[index] = this.#start(index)
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.stop()))
  }

  async kill(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.kill()))
  }

  #start(index: number): AppProcess {
    const main = join(workspaceFolder(), 'examples/streams/dist/main.js')
    const options = ['--bootstrap-server', this.#broker.bootstrap, '--state-dir', this.#stateDir(index)]
    return new AppProcess(`${this.#example} ${index}`, process.execPath, [main, this.#example, ...options])
  }

  #stateDir(index: number): string {
    return join(this.#broker.folder, `${this.#example}-${index}`)
  }
}

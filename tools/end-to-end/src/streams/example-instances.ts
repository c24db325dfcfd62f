import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { AppProcess, type BrokerProcess, workspaceFolder } from '@ottla/rig'

const START_MS_MAX = 180_000

type Brokers = Pick<BrokerProcess, 'bootstrap' | 'folder'>

/** The processes of one Streams example, each with its own state directory. */
export class ExampleInstances {
  readonly #example: string
  readonly #broker: Brokers
  readonly #processes: AppProcess[]
  readonly #commands: (readonly string[])[]

  /** `command` is the script and its arguments, for an application that is not in `examples/streams`. */
  constructor(
    example: string,
    broker: Brokers,
    count: number,
    command = [join(workspaceFolder(), 'examples/streams/dist/main.js'), example],
  ) {
    this.#example = example
    this.#broker = broker
    this.#commands = Array.from({ length: count }, () => command)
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

  /** Stops an instance cleanly, and starts another command on the same state directory. */
  async replace(index: number, command: readonly string[]): Promise<AppProcess> {
    await this.#processes[index]!.stop()
    this.#commands[index] = command
    this.#processes[index] = this.#start(index)
    return this.#processes[index]
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.stop()))
  }

  async kill(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.kill()))
  }

  #start(index: number): AppProcess {
    const options = ['--bootstrap-server', this.#broker.bootstrap, '--state-dir', this.#stateDir(index)]
    return new AppProcess(`${this.#example} ${index}`, process.execPath, [...this.#commands[index]!, ...options])
  }

  #stateDir(index: number): string {
    return join(this.#broker.folder, `${this.#example}-${index}`)
  }
}

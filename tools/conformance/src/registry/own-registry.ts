import { BrokerProcess, freePort, ottla, RegistryProcess } from '@ottla/rig'

/** A schema registry with a dedicated broker, for the duration of one run. */
export class OwnRegistry {
  readonly url: string
  readonly #broker: BrokerProcess
  readonly #registry: RegistryProcess

  static async launch(): Promise<OwnRegistry> {
    const broker = await BrokerProcess.launch(ottla())
    const registry = new RegistryProcess(broker.bootstrap, await freePort())
    try {
      await registry.start()
    } catch (error) {
      await broker.dispose()
      throw error
    }
    return new OwnRegistry(broker, registry)
  }

  private constructor(broker: BrokerProcess, registry: RegistryProcess) {
    this.url = registry.url
    this.#broker = broker
    this.#registry = registry
  }

  async dispose(): Promise<void> {
    await this.#registry.kill()
    await this.#broker.dispose()
  }
}

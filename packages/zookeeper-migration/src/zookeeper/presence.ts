import type { Platform } from '@ottla/platform'
import { type ZooKeeperAccess, ZooKeeperClient } from './client.ts'

export { findAccess } from './access.ts'

/** It is outside the cluster's chroot, which need not exist. */
const ROOT = '/ottla-brokers'
/** The node of a killed broker stays for this long, and for up to one of ZooKeeper's ticks more. */
export const SESSION_MS = 6_000

/** A broker's ephemeral node, by which brokers with the same `zookeeper.connect` notice each other. */
export class Presence {
  readonly #access: ZooKeeperAccess
  readonly #platform: Platform
  readonly #name: string
  #client: ZooKeeperClient | undefined

  constructor(access: ZooKeeperAccess, nodeId: number, platform: Platform) {
    this.#access = access
    this.#platform = platform
    // Brokers that leave their ids to ZooKeeper all have the same one here.
    this.#name = `${nodeId}-${Buffer.from(platform.random.bytes(8)).toString('hex')}`
  }

  /** Returns the ids of the other brokers, including Kafka's. Call it more often than the session times out. */
  async listOthers(): Promise<string[]> {
    const { chroot } = this.#access
    const path = `${ROOT}/${encodeURIComponent(chroot || '/')}`
    try {
      this.#client ??= await ZooKeeperClient.connect(
        { ...this.#access, chroot: '', timeoutMs: SESSION_MS },
        this.#platform,
      )
      const client = this.#client
      if (!(await client.list(path)).includes(this.#name)) {
        for (const parent of [ROOT, path]) await client.create(parent, 'persistent')
        await client.create(`${path}/${this.#name}`, 'ephemeral')
      }
      const others = (await client.list(path)).filter((name) => name !== this.#name)
      return [...others.map((name) => name.split('-')[0]!), ...(await client.list(`${chroot}/brokers/ids`))]
    } catch (error) {
      await this.#client?.close()
      this.#client = undefined
      throw error
    }
  }
}

import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import { type Logger, MetricRegistry } from '@ottla/platform'
import { nodePlatform } from '@ottla/platform/node'
import { parseCompanions } from '../companions/broker-arguments.ts'
import type { Companion } from '../companions/companion.ts'
import { companionKinds } from '../companions/companion-list.ts'
import { bootstrapOf, type DevCluster } from './dev-cluster.ts'

/** Returns the companion servers (`--with`) of a development cluster, in the order in which they start. */
export function companionsOf({ companions = [] }: Pick<DevCluster, 'companions'>) {
  const listeners = parseCompanions(companions)
  return [...companionKinds].flatMap(([name, kind]) => {
    const listener = listeners.get(name)
    return listener === undefined ? [] : [{ name, kind, listener, url: `http://${reachableAddressOf(listener)}` }]
  })
}

/**
 * The servers of `ottla dev up --with`. They run in the supervisor process, so they survive when a broker is killed.
 */
export class DevCompanions {
  readonly #running = new Map<string, Companion>()

  async start(cluster: DevCluster, dataFolder: string, logger: Logger): Promise<void> {
    const settings = { 'bootstrap.servers': bootstrapOf(cluster), 'security.protocol': 'PLAINTEXT' }
    const context = {
      access: { settings, saslMechanisms: [], userClaim: 'sub' },
      platform: nodePlatform({ logger, metrics: new MetricRegistry() }),
      dataFolder,
      authorizer: undefined,
      find: async (name: string) => this.#running.get(name),
    }
    for (const { name, kind, listener } of companionsOf(cluster)) {
      const companion = await kind.start({ ...context, listener }).catch((cause: Error) => {
        throw new Error(`--with ${name}: ${cause.message}`, { cause })
      })
      this.#running.set(name, companion)
    }
  }

  async stop(): Promise<void> {
    for (const companion of [...this.#running.values()].reverse()) await companion.stop()
  }
}

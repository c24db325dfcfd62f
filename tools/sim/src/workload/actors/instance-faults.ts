import type { SimulatedBroker } from '@ottla/broker/testing'
import type { SimulatedNode, World } from '@ottla/platform/simulated'

/** The retry timeout of the client that writes the input. Consecutive broker faults can outlast the default. */
export const INPUT_TIMEOUT_MS = 300_000

/** A simulated machine with one restartable process of an application that keeps state on its disk. */
export interface Instance {
  readonly node: SimulatedNode
  start(): void
  /** Shuts the process down cleanly. */
  close(): Promise<void>
  /** Kills the process and deletes its state directory. */
  loseDisk(): void
}

export interface Fault<Kind extends string> {
  readonly afterMs: number
  readonly kind: Kind
  readonly instance: number
  readonly lengthMs: number
}

interface Target<I extends Instance> {
  readonly world: World
  readonly broker: SimulatedBroker
  readonly instance: I
}

/** Starts a fault and returns a function that ends it. */
export type Injection<I extends Instance = Instance> = (target: Target<I>) => Promise<(() => unknown) | undefined>

/** Creates a fault that ends the process with `end` and restarts it afterwards. */
export function restarting<I extends Instance = Instance>(end: (instance: I) => unknown): Injection<I> {
  return async ({ instance }) => {
    await end(instance)
    return () => instance.start()
  }
}

/** The faults that apply to any application on a single broker. */
export type InstanceFault =
  'close' | 'kill' | 'crash' | 'lose disk' | 'reset connections' | 'kill broker' | 'stop broker' | 'freeze' | 'cut'

export const instanceInjections: Readonly<Record<InstanceFault, Injection>> = {
  close: restarting((instance) => instance.close()),
  kill: restarting(({ node }) => node.kill()),
  crash: restarting(({ node }) => node.crash()),
  'lose disk': restarting((instance) => instance.loseDisk()),
  'reset connections': async ({ world, instance }) => void world.network.resetConnections(instance.node.name),
  'kill broker': async ({ broker }) => {
    broker.kill()
    return () => broker.start()
  },
  'stop broker': async ({ broker }) => {
    await broker.stop()
    return () => broker.start()
  },
  freeze: async ({ instance: { node } }) => {
    node.pause()
    return () => node.resume()
  },
  cut: async ({ world, broker, instance }) => {
    const [from, to] = world.random.shuffled([instance.node.name, broker.node.name]) as [string, string]
    world.network.cut(from, to)
    return () => world.network.mend(from, to)
  },
}

/** Injects the faults, concurrently across machines and sequentially on each machine. */
export async function injectAll<Kind extends string, I extends Instance>(
  faults: readonly Fault<Kind>[],
  injections: Readonly<Record<Kind, Injection<I>>>,
  { instances, ...shared }: Omit<Target<I>, 'instance'> & { readonly instances: readonly I[] },
): Promise<void> {
  const pending = new Map<number | 'broker', Promise<void>>()
  for (const { kind, instance, afterMs, lengthMs } of faults) {
    const machine = kind.endsWith('broker') ? 'broker' : instance
    await pending.get(machine)
    await shared.world.sleep(afterMs)
    pending.set(machine, inject(injections[kind], lengthMs, { ...shared, instance: instances[instance]! }))
  }
  await Promise.all(pending.values())
}

async function inject<I extends Instance>(injection: Injection<I>, lengthMs: number, target: Target<I>): Promise<void> {
  const end = await injection(target)
  if (end === undefined) return
  await target.world.sleep(lengthMs)
  await end()
}

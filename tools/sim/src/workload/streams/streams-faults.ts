import type { SimulatedBroker } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'
import type { StreamsInstance } from './streams-instance.ts'
import type { Fault, FaultKind } from './streams-plan.ts'

interface Target {
  readonly world: World
  readonly broker: SimulatedBroker
  readonly instance: StreamsInstance
}

/** Starts a fault and returns a function that ends it. */
type Injection = (target: Target) => Promise<(() => unknown) | undefined>

/** Creates a fault that ends the process with `end` and restarts it afterwards. */
function restarting(end: (instance: StreamsInstance) => unknown): Injection {
  return async ({ instance }) => {
    await end(instance)
    return () => instance.start()
  }
}

const injections: Readonly<Record<FaultKind, Injection>> = {
  close: restarting((instance) => instance.close()),
  kill: restarting(({ node }) => node.kill()),
  crash: restarting(({ node }) => node.crash()),
  'lose disk': restarting((instance) => instance.loseDisk()),
  rot: restarting((instance) => {
    instance.node.kill()
    instance.rot()
  }),
  throw: async ({ instance }) => {
    instance.mustThrow = true
    return undefined
  },
  'add thread': async ({ instance }) => void instance.app.addStreamThread(),
  'remove thread': async ({ instance: { app } }) => {
    if (app.metadataForLocalThreads().length > 1) await app.removeStreamThread()
    return undefined
  },
  'pause processing': async ({ instance: { app } }) => {
    app.pause()
    return () => app.resume()
  },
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
export async function injectAll(
  faults: readonly Fault[],
  { instances, ...shared }: Omit<Target, 'instance'> & { readonly instances: readonly StreamsInstance[] },
): Promise<void> {
  const pending = new Map<number | 'broker', Promise<void>>()
  for (const fault of faults) {
    const machine = fault.kind.endsWith('broker') ? 'broker' : fault.instance
    await pending.get(machine)
    await shared.world.sleep(fault.afterMs)
    pending.set(machine, inject(fault, { ...shared, instance: instances[fault.instance]! }))
  }
  await Promise.all(pending.values())
}

async function inject({ kind, lengthMs }: Fault, target: Target): Promise<void> {
  const end = await injections[kind](target)
  if (end === undefined) return
  await target.world.sleep(lengthMs)
  await end()
}

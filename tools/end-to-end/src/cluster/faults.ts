import { NODE_IDS, type ThreeNodes } from '@ottla/rig'
import type { SmallDisk } from '../full-disk/small-disk.ts'
import { CLIENTS, type Drop, type Network } from './network.ts'
import { until } from './topic.ts'
import type { Workload } from './workload.ts'

export const DISK_BYTES = 4 * 1024 ** 3
/** The free space left on a disk, which the load fills in a second or two. */
const LAST_FREE_BYTES = 1024 ** 2
const LOSS_PERCENT = 20

export interface Scene {
  readonly nodes: ThreeNodes
  readonly workload: Workload
  /** The ID of the node that the fault targets. */
  readonly victim: number
  /** Resolves when the fault has lasted long enough. */
  hold(): Promise<void>
  /** The network and disk controls are available only in the sandbox. */
  readonly network: Network | undefined
  readonly disks: ReadonlyMap<number, SmallDisk>
}

export interface Fault {
  readonly name: string
  readonly needsSandbox?: true
  readonly hitsAll?: true
  /** Injects the fault and then repairs it. */
  run(scene: Scene): Promise<void>
}

export const faults: readonly Fault[] = [
  {
    name: 'kill',
    async run({ nodes, victim, hold }) {
      await nodes.node(victim).kill()
      await hold()
      await nodes.node(victim).start()
    },
  },
  {
    name: 'freeze',
    async run({ nodes, victim, hold }) {
      const { pid } = nodes.node(victim)
      process.kill(pid, 'SIGSTOP')
      await hold()
      process.kill(pid, 'SIGCONT')
    },
  },
  { name: 'rolling-restart', hitsAll: true, run: ({ nodes, workload }) => restartInTurn(nodes, workload) },
  {
    name: 'kill-all',
    hitsAll: true,
    async run({ nodes }) {
      await Promise.all(nodes.all.map((node) => node.kill()))
      await nodes.startAll()
    },
  },
  // Clients can still reach the isolated node, which acts as leader for a while.
  dropping('cut', ({ victim }) => between(victim, peersOf(victim))),
  dropping('cut-link', ({ victim }) => between(victim, peersOf(victim).slice(0, 1))),
  // Block connections in only one direction between the node and its peers.
  dropping('cut-inbound', ({ victim, nodes }) =>
    peersOf(victim).map((from) => ({ from, to: victim, ports: nodes.portsOf(victim) })),
  ),
  dropping('cut-outbound', ({ victim, nodes }) =>
    peersOf(victim).map((to) => ({ from: victim, to, ports: nodes.portsOf(to) })),
  ),
  dropping('loss', ({ victim }) => allLinksOf(victim).map((drop) => ({ ...drop, percent: LOSS_PERCENT }))),
  {
    // Simulates a power loss: peers get no TCP reset or FIN. Unlike in a real power loss, the page cache survives.
    name: 'vanish',
    needsSandbox: true,
    async run({ nodes, network, victim, hold }) {
      await network!.drop(allLinksOf(victim))
      await nodes.node(victim).kill()
      await hold()
      await network!.heal()
      await nodes.node(victim).start()
    },
  },
  {
    name: 'full-disk',
    needsSandbox: true,
    async run({ disks, victim, hold }) {
      const disk = disks.get(victim)!
      await disk.resize(disk.usedBytes + LAST_FREE_BYTES)
      await until(`the disk of node ${victim} is full`, () => disk.freeBytes < LAST_FREE_BYTES / 16)
      await hold()
      await disk.resize(DISK_BYTES)
    },
  },
]

/** Restarts each node in turn and waits for full recovery after each. `whileDown` may replace the node's build. */
export async function restartInTurn(
  nodes: ThreeNodes,
  workload: Workload,
  whileDown?: (id: number) => void,
): Promise<void> {
  for (const id of NODE_IDS) {
    await nodes.node(id).stop()
    whileDown?.(id)
    await nodes.node(id).start()
    await workload.untilWhole()
  }
}

function dropping(name: string, dropsOf: (scene: Scene) => Drop[]): Fault {
  return {
    name,
    needsSandbox: true,
    async run(scene) {
      await scene.network!.drop(dropsOf(scene))
      await scene.hold()
      await scene.network!.heal()
    },
  }
}

function peersOf(id: number): number[] {
  return NODE_IDS.filter((other) => other !== id)
}

function allLinksOf(id: number): Drop[] {
  return between(id, [...peersOf(id), CLIENTS])
}

function between(id: number, others: readonly number[]): Drop[] {
  return others.flatMap((other) => [
    { from: id, to: other },
    { from: other, to: id },
  ])
}

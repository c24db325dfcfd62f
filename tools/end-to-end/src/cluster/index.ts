import { setTimeout as delay } from 'node:timers/promises'
import { type BrokerProgram, type ClusterNodeOptions, NODE_IDS, ottlaNode, randomOf } from '@ottla/rig'
import { SmallDisk } from '../full-disk/small-disk.ts'
import { DISK_BYTES, type Fault } from './faults.ts'
import { hostOf, Network } from './network.ts'
import { GROUP_COORDINATOR, leaderOf, TRANSACTION_COORDINATOR } from './outages.ts'
import { outageLine } from './report.ts'
import { PARTITIONS } from './topic.ts'
import { underLoad } from './under-load.ts'
import type { ClusterReport, Workload } from './workload.ts'

export interface ClusterOptions {
  /** The faults to inject. Each is used once before any repeats. */
  readonly faults: readonly Fault[]
  readonly rounds: number
  /** The seed that selects the order, targets and durations of the faults. */
  readonly seed: number
  /** The maximum duration of a fault. The minimum is a third of this value. */
  readonly holdMsMax: number
  /** Also logs each node's view of leader and ISR changes. */
  readonly verbose?: boolean
  readonly say?: (line: string) => void
}

const ACTIVE_CONTROLLER = 'active controller'
const TARGETS = [
  ...PARTITIONS.map(leaderOf),
  GROUP_COORDINATOR,
  TRANSACTION_COORDINATOR,
  ACTIVE_CONTROLLER,
  ACTIVE_CONTROLLER,
]

/** Injects faults one at a time into three nodes under `acks=all` load, and requires full recovery after each. */
export async function troubleCluster(options: ClusterOptions): Promise<ClusterReport> {
  const { faults, rounds, seed, holdMsMax, say = () => {} } = options
  const random = randomOf(seed)
  const draw = (count: number) => Math.floor(random() * count)
  // The network and the disks need no cleanup, because the kernel removes them with the sandbox.
  const network = faults.some(({ needsSandbox }) => needsSandbox) ? await Network.create() : undefined
  const disks = new Map(faults.some(({ name }) => name === 'full-disk') ? await mountDisks() : [])
  const places = {
    programOf: (node: ClusterNodeOptions) => programIn(network, node),
    folderOf: (id: number) => disks.get(id)?.folder,
    ...(network !== undefined && { hostOf }),
  }
  return underLoad({ ...places, replicationFactor: NODE_IDS.length, say }, async (nodes, workload) => {
    let roundMs = performance.now()
    const sayWithTime = (line: string) => say(`   ${((performance.now() - roundMs) / 1000).toFixed(1)} s: ${line}`)
    if (options.verbose) workload.watcher.onChange = sayWithTime
    const due: Fault[] = []
    for (let round = 1; round <= rounds; round += 1) {
      if (due.length === 0) due.push(...faults)
      const fault = due.splice(draw(due.length), 1)[0]!
      const target = TARGETS[draw(TARGETS.length)]!
      const holdMs = (holdMsMax * (1 + 2 * random())) / 3
      const victim = await nodeOf(target, workload)
      const where = fault.hitsAll ? '' : ` of node ${victim} (${target}) for ${(holdMs / 1000).toFixed(1)} s`
      say(`${round}. ${fault.name}${where}`)
      roundMs = performance.now()
      await fault.run({ nodes, workload, network, disks, victim, hold: () => delay(holdMs) })
      for (const { name, isRunning, output } of nodes.all) {
        if (!isRunning) workload.history.failures.push(`${name} ended by itself:\n${output}`)
      }
      await nodes.startAll()
      await workload.untilWhole()
      say(`   ${outageLine(workload.outages.takeRecent())}`)
    }
  })
}

async function nodeOf(target: string, { client, watcher }: Workload): Promise<number> {
  if (target !== ACTIVE_CONTROLLER) return watcher.servers.get(target)!
  return (await client.retrying(() => client.admin.quorum.describe())).leaderId
}

function programIn(network: Network | undefined, node: ClusterNodeOptions): BrokerProgram {
  const program = ottlaNode(node)
  if (network === undefined) return program
  return { ...program, command: (place) => network.commandAt(node.id, program.command(place)) }
}

function mountDisks(): Promise<[number, SmallDisk][]> {
  return Promise.all(
    NODE_IDS.map(async (id) => {
      const disk = await SmallDisk.mount(DISK_BYTES)
      if (typeof disk === 'string') throw new Error(`no disk could be mounted for node ${id}: ${disk}`)
      return [id, disk]
    }),
  )
}

/** Replicates random tables through a real worker, with kills and crashes, and compares each copy with its source. */
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@ottla/client'
import { BrokerProcess, ConnectProcess, ottla, ottlaConnect, ToolError } from '@ottla/rig'
import { Copy, type Verdict } from './copy.ts'
import { Dice } from './dice.ts'
import { startMongodbSystem } from './mongodb-system.ts'
import type { System } from './route.ts'
import { startBinlogSystem, startPostgresSystem } from './sql-systems.ts'
import { startTableSystem } from './table-system.ts'

const SYSTEMS = {
  postgres: startPostgresSystem,
  mysql: (bootstrap) => startBinlogSystem('mysql', bootstrap),
  mariadb: (bootstrap) => startBinlogSystem('mariadb', bootstrap),
  mongodb: startMongodbSystem,
  iceberg: startTableSystem,
} satisfies Record<string, (bootstrap: string) => Promise<System>>

/** The pairs of a source and a target that are tested. */
export const ROUTES: Readonly<Record<string, readonly [keyof typeof SYSTEMS, keyof typeof SYSTEMS]>> = {
  postgres: ['postgres', 'postgres'],
  mysql: ['mysql', 'mysql'],
  mariadb: ['mariadb', 'mariadb'],
  mongodb: ['mongodb', 'mongodb'],
  iceberg: ['postgres', 'iceberg'],
}

const ROUNDS = 5
const WORKER_SETTINGS = {
  'key.converter': 'JsonConverter',
  'value.converter': 'JsonConverter',
  'value.converter.replace.null.with.default': 'false',
  'offset.flush.interval.ms': '3000',
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
}

export interface ReplicationOptions {
  readonly seeds: Iterable<number>
  readonly routes: readonly string[]
  /** Whether to kill the worker and the databases. */
  readonly faults: boolean
}

export interface ReplicationResult extends Verdict {
  readonly seed: number
  readonly route: string
  readonly faults: readonly string[]
}

/** A seed decides the tables, the statements and the faults, but not how far the connectors are at each fault. */
export async function* replicate(options: ReplicationOptions): AsyncGenerator<ReplicationResult> {
  const broker = await BrokerProcess.launch(ottla(), {
    settings: { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1' },
  })
  await using _broker = { [Symbol.asyncDispose]: () => broker.dispose() }
  const { bootstrap, folder } = broker
  const systems = new Map<string, System>()
  await using _systems = {
    [Symbol.asyncDispose]: async () => void (await Promise.all([...systems.values()].map((one) => one.stop()))),
  }
  const worker = await ConnectProcess.prepare(ottlaConnect(), {
    bootstrap,
    folder,
    groupId: 'replication',
    settings: WORKER_SETTINGS,
  })
  await using _worker = { [Symbol.asyncDispose]: () => worker.end('SIGKILL') }
  const needed = [...new Set(options.routes.flatMap((route) => ROUTES[route]!))]
  await Promise.all([worker.start(), ...needed.map(async (name) => systems.set(name, await SYSTEMS[name](bootstrap)))])
  await using client = await connect({ bootstrapServers: bootstrap })
  for (const seed of options.seeds) {
    const copies = await Promise.all(
      options.routes.map(async (route) => {
        const [from, to] = ROUTES[route]!.map((name) => systems.get(name)!)
        const name = `${route}_${seed}`
        const source = await from!.openSource?.(name, new Dice(name), to!.followsAlterations)
        if (source === undefined) throw new ToolError(`the route ${route} does not start at a source`)
        return new Copy(name, source, await to!.openTarget(`${name}_copy`), { worker, client })
      }),
    )
    const faults = await runSeed(seed, { copies, worker, systems, hasFaults: options.faults })
    for (const [index, copy] of copies.entries())
      yield { seed, route: options.routes[index]!, faults, ...(await copy.judge()) }
    await Promise.all(copies.map((copy) => copy.remove()))
  }
}

interface Stage {
  readonly copies: readonly Copy[]
  readonly worker: ConnectProcess
  readonly systems: ReadonlyMap<string, System>
  readonly hasFaults: boolean
}

/** Returns the faults. The first round starts at the first record, which is during the snapshot or before its offset. */
async function runSeed(seed: number, { copies, worker, systems, hasFaults }: Stage): Promise<string[]> {
  const dice = new Dice(`faults ${seed}`)
  const faults: string[] = []
  await Promise.all(copies.map((copy) => copy.startSink()))
  await Promise.all(copies.map((copy) => copy.startSource(new Dice(`batches ${seed}`))))
  const watched = copies[seed % copies.length]!
  await worker.until('the first record', () => watched.hasBegun())
  for (let round = 0; round < ROUNDS; round += 1) {
    const fault = hasFaults && dice.oneIn(round === 0 ? 2 : 4) ? dice.pick(['kill', 'kill', 'crash']) : undefined
    if (fault !== undefined) faults.push(`${fault} in round ${round}`)
    if (fault === 'kill') await worker.end('SIGKILL')
    if (fault === 'crash') await Promise.all([...systems.values()].map((one) => one.crash()))
    await Promise.all(copies.map(({ source }) => source.change()))
    if (fault === 'kill') await worker.start()
    if (hasFaults) await delay(dice.pick([0, 20, 200, 2000]))
  }
  return faults
}

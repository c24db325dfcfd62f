import { isRetriableError } from '@ottla/client'
import { type RunningWorker, startWorker } from '@ottla/connect/worker'
import { noteSituation } from '@ottla/platform'
import type { SimulatedNode, World } from '@ottla/platform/simulated'
import {
  type Interceptor,
  type MemoryWarehouse,
  RemoteStorageError,
  simulatedSinkSettings,
  type WarehouseStep,
  warehouseSteps,
} from '@ottla/tables/testing'
import { demand } from '../../checkers/violation.ts'
import { type Injection, type Instance, instanceInjections } from '../actors/instance-faults.ts'
import { ORPHAN_AGE_MS, type TablesPlan, TOPIC } from './tables-plan.ts'

const STEP_WAIT_MS = 5_000
const CATALOG_STEPS: readonly WarehouseStep[] = ['load', 'create', 'evolve', 'commit']

/** A Connect worker with the sink. Workers whose connectors have the same name share a consumer group. */
export class TableWorker implements Instance {
  readonly node: SimulatedNode
  outage: 'store' | 'catalog' | undefined
  hasRequestFaults = true
  readonly #world: World
  readonly #plan: TablesPlan
  readonly #warehouse: MemoryWarehouse
  readonly #connector: string
  #worker: RunningWorker | undefined
  #trap: { readonly point: string; spring(): void } | undefined

  constructor(index: number, world: World, plan: TablesPlan, warehouse: MemoryWarehouse) {
    this.node = world.node(`worker-${index}`, { clockSkewMs: world.random.integer(ORPHAN_AGE_MS / 3) })
    this.#world = world
    this.#plan = plan
    this.#warehouse = warehouse
    this.#connector = plan.hasRival && index === plan.workerCount - 1 ? 'rival' : 'sink'
  }

  start(): void {
    this.#worker = undefined
    void this.#launch().catch((error: unknown) => {
      // A worker exits if it finds no broker at its start.
      if (!isRetriableError(error)) throw error
      this.node.platform.clock.setTimer(1_000, () => this.start())
    })
  }

  async close(): Promise<void> {
    await this.#worker?.stop()
    this.node.kill()
  }

  loseDisk(): void {
    this.node.kill()
  }

  checkTasks(): void {
    for (const { state, trace } of this.#worker?.herder.status(this.#connector)?.tasks ?? [])
      demand(state !== 'FAILED', () => `a task on ${this.node.name} has failed: ${trace}`)
  }

  /** Kills or freezes the process just before or after its next request of a random kind, or else after some time. */
  interruptAtStep(action: 'kill' | 'pause'): Promise<void> {
    const { random } = this.#world
    const point = `${random.pick(['before', 'after'])} ${random.pick([...warehouseSteps, 'commit', 'commit'])}`
    return new Promise((resolve) => {
      const spring = () => {
        if (this.#trap?.spring !== spring) return
        this.#trap = undefined
        this.node[action]()
        resolve()
      }
      this.#trap = { point, spring }
      this.#world.after(STEP_WAIT_MS, 'trap', spring)
    })
  }

  async #launch(): Promise<void> {
    const plan = this.#plan
    const worker = await startWorker({
      plugins: [this.#warehouse.createSink(this.#intercept)],
      platform: this.node.isRunning ? this.node.platform : this.node.restart(),
      rest: false,
      properties: {
        'bootstrap.servers': 'broker:9092',
        'key.converter': 'StringConverter',
        'value.converter': 'StringConverter',
      },
    })
    await worker.herder.putConnector(this.#connector, {
      ...simulatedSinkSettings,
      ...plan.settings,
      ...(plan.isRouted && { 'iceberg.tables.dynamic-enabled': 'true', 'iceberg.tables.route-field': 'table' }),
      name: this.#connector,
      topics: TOPIC,
      'tables.mode': plan.isUpsert ? 'upsert' : 'append',
      'tables.on.error': 'table',
      'tables.on.gap': 'continue',
      'tables.orphan.age.ms': String(ORPHAN_AGE_MS),
    })
    this.#worker = worker
  }

  readonly #intercept: Interceptor = async (step, request, { platform: { clock } }) => {
    const { random } = this.#world
    const travel = (point: string) => {
      const delay = clock.sleep(random.between([0.1, this.#plan.latencyMsMax]))
      if (this.#trap?.point !== point) return delay
      noteSituation(`table-interrupted-${point.replaceAll(' ', '-')}`)
      this.#trap.spring()
      return delay
    }
    const failure = () => new RemoteStorageError('unavailable', `${step} timed out`)
    await travel(`before ${step}`)
    const fault =
      this.hasRequestFaults && random.chance(this.#plan.requestFaultChance)
        ? random.pick(['fail', 'lose', 'delay', 'repeat'])
        : undefined
    noteSituation(`table-commit-fault-${fault}`, step === 'commit' && fault !== undefined)
    if (fault === 'delay')
      this.#world.after(random.integer(5_000), 'late request', () => void Promise.allSettled([request()]))
    if (fault === 'fail' || fault === 'delay' || this.outage === (CATALOG_STEPS.includes(step) ? 'catalog' : 'store'))
      throw failure()
    if (fault === 'repeat') await request()
    const response = await request()
    await travel(`after ${step}`)
    if (fault === 'lose') throw failure()
    return response
  }
}

const outage =
  (of: TableWorker['outage']): Injection<TableWorker> =>
  async ({ instance }) => {
    instance.outage = of
    return () => {
      instance.outage = undefined
    }
  }

export const tableInjections: Record<TablesPlan['faults'][number]['kind'], Injection<TableWorker>> = {
  ...instanceInjections,
  'kill at step': ({ instance }) => instance.interruptAtStep('kill').then(() => () => instance.start()),
  'freeze at step': ({ instance }) => instance.interruptAtStep('pause').then(() => () => instance.node.resume()),
  'store outage': outage('store'),
  'catalog outage': outage('catalog'),
}

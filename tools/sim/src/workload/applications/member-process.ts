import { recoveryOf, type TopicPartition } from '@ottla/client'
import { Mutex, type Platform } from '@ottla/platform'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { demand, Violation } from '../../checkers/violation.ts'
import { type Application, type ApplicationHost, type Billing, InjectedFailure, type Transact } from './application.ts'
import { type ApplicationEvent, type ApplicationsPlan, type MemberPlan, TOPICS } from './applications-plan.ts'
import { startCoreApplication, startShareApplication } from './core-application.ts'
import { type Call, type HandlingLedger, type Order, partitionOf, positionOf } from './handling-ledger.ts'
import { startKafkaJSApplication } from './kafkajs-application.ts'

/** The state that all members of a run share. */
export interface ApplicationsScene {
  readonly world: World
  readonly plan: ApplicationsPlan
  readonly random: SeededRandom
  readonly ledger: HandlingLedger
  /** How many more times the handler fails for each id. */
  readonly failuresLeft: Map<string, number>
  readonly counts: Record<string, number>
  eventsLeft: number
  lastEventMs: number
  restartBroker(): void
  fail(error: unknown): void
}

const starters = {
  core: startCoreApplication,
  onFailure: startCoreApplication,
  share: startShareApplication,
  kafkajs: startKafkaJSApplication,
}

/** One incarnation of a member. It runs an application, applies events to it, and checks what it is given. */
export class MemberProcess implements ApplicationHost {
  readonly name: string
  readonly platform: Platform
  readonly plan: ApplicationsPlan
  readonly own: MemberPlan
  readonly exited: Promise<void>
  readonly #scene: ApplicationsScene
  readonly #application: Application
  readonly #transactions = new Mutex()
  readonly #handlerErrors = new Set<unknown>()
  /** The positions whose last call failed. Further attempts belong to the same delivery. */
  readonly #failed = new Set<string>()
  /** The offset that each partition must deliver next. */
  readonly #nextOffsets = new Map<string, number>()
  /** With `by: 'key'`, the records since their partition last moved. */
  #delivered: Order[] = []
  #aborted: Billing | undefined
  #stalledUntilMs = 0
  #isPaused = false
  #state: 'running' | 'stopping' | 'closed' | 'exited' = 'running'
  #onExit: () => void = () => undefined

  constructor(scene: ApplicationsScene, name: string, own: MemberPlan) {
    this.#scene = scene
    this.name = name
    this.own = own
    this.plan = scene.plan
    this.platform = scene.world.node(name).restart()
    this.exited = new Promise((resolve) => {
      this.#onExit = resolve
    })
    this.#application = starters[scene.plan.family](this)
    this.#supervise().catch(scene.fail)
  }

  async handle(orders: readonly Order[], transact?: Transact): Promise<void> {
    const { ledger, fail } = this.#scene
    if (this.#state === 'exited') return
    const isByKey = this.own.way === 'run by key'
    const orderedBy = this.plan.family === 'share' || this.plan.readsAhead ? 'nothing' : isByKey ? 'key' : 'partition'
    const call: Call = { member: this, orders, orderedBy }
    const positions = orders.map(positionOf).join()
    this.platform.logger.info({ positions }, 'handling')
    try {
      this.#checkDelivery(call)
      ledger.begin(call)
      await this.#work()
      if (transact === undefined) this.#failIfPlanned(orders)
      else await this.#transactions.runExclusive(() => transact((billing) => this.#bill(orders, billing)))
      ledger.end(call, true)
      this.platform.logger.info({ positions }, 'handled')
      // Offsets that a handler by key commits cannot pass an earlier record that is unfinished.
      if (isByKey && transact !== undefined) ledger.allowRepeats(() => true)
    } catch (error) {
      if (error instanceof Violation) fail(error)
      this.platform.logger.info({ positions, error: String(error) }, 'the handler failed')
      ledger.end(call, false)
      this.#handlerErrors.add(error)
      for (const order of orders) this.#failed.add(positionOf(order))
      this.onMoved(orders)
      throw error
    } finally {
      this.step()
    }
  }

  async keepConsuming(consume: () => Promise<void>): Promise<void> {
    const { ledger, random } = this.#scene
    for (;;) {
      try {
        return await consume()
      } catch (error) {
        if (!this.own.triesAgain || !this.#handlerErrors.has(error)) throw error
      }
      if (this.own.way === 'run by key') ledger.allowRepeats(() => true)
      this.#delivered = []
      // A loop that continues after the failed record leaves it to the partition's next owner.
      if (this.plan.readsAhead) this.platform.clock.setTimer(8_000, () => this.apply('close'))
      await this.platform.clock.sleep(random.pick([0, 500]))
      if (this.#state !== 'running') return
    }
  }

  step(probability = this.plan.eventProbability): void {
    const { random, plan, world } = this.#scene
    this.#scene.lastEventMs = world.nowMs
    if (this.#scene.eventsLeft === 0 || !random.chance(probability)) return
    this.#scene.eventsLeft -= 1
    const event = random.pick(plan.events)
    if (event.endsWith('stall')) this.#stalledUntilMs = world.nowMs + random.between([8_000, 28_000])
    this.platform.clock.setTimer(random.between([0, random.pick([0, 5, 500])]), () => this.apply(event))
  }

  onMoved(partitions?: readonly TopicPartition[]): void {
    if (partitions === undefined) this.#nextOffsets.clear()
    else for (const partition of partitions) this.#nextOffsets.delete(partitionOf(partition))
    this.#delivered = this.#delivered.filter((order) => !partitions?.map(partitionOf).includes(partitionOf(order)))
  }

  crash(cause: unknown): Promise<never> {
    this.platform.logger.info({ error: String(cause) }, 'crashing')
    if (!this.plan.hasFaults) this.#scene.fail(new Violation('a transaction broke without a fault', { cause }))
    this.#exit()
    return new Promise(() => undefined)
  }

  apply(event: ApplicationEvent): void {
    const { world, random, counts, fail } = this.#scene
    if (this.#state === 'exited') return
    this.platform.logger.info({ event }, 'event')
    counts[event] = (counts[event] ?? 0) + 1
    // Most faults need two events in quick succession.
    this.step(0.4)
    if (event === 'kill') this.#exit()
    else if (event === 'reset') world.network.resetConnections(this.name)
    else if (event === 'broker restart') this.#scene.restartBroker()
    else if (event.startsWith('cut')) {
      world.network.cut(...(random.shuffled([this.name, 'broker']) as [string, string]))
      world.after(random.pick([1_000, 7_000, 9_000, 40_000]), 'heal', () => world.network.heal())
    } else if (this.#state !== 'running' || event === 'stall') return
    else if (event === 'pause') this.#pause()
    else if (event === 'seek') this.#seek()
    else {
      this.#state = 'stopping'
      // The README says to end a poll loop or a stream before closing.
      if ((event === 'signal' || ['poll', 'stream'].includes(this.own.way)) && this.#application.abort)
        this.#application.abort()
      else this.#close().catch(fail)
    }
  }

  async #supervise(): Promise<void> {
    const [outcome] = await Promise.allSettled([this.#application.consuming])
    if (this.#state === 'exited') return
    if (outcome.status === 'fulfilled') demand(this.#state !== 'running', () => `${this.name} stopped by itself`)
    else {
      const cause: unknown = outcome.reason
      const { family, hasFaults } = this.plan
      // KafkaJS restarts after a handler's error. `onFailure` gives up only if it is stopped during an outage.
      const isDocumented =
        family === 'onFailure'
          ? hasFaults && this.#state !== 'running' && recoveryOf(cause) === 'retriable'
          : family !== 'kafkajs' && this.#handlerErrors.has(cause)
      if (!isDocumented) {
        throw new Violation(`consuming ended for an undocumented reason: ${cause}`, { cause })
      }
      // Later records of other keys may have finished, and the commit cannot pass the failed one.
      if (this.own.way === 'run by key') this.#scene.ledger.allowRepeats(() => true)
    }
    if (this.#state === 'running') this.#state = 'stopping'
    await this.#close()
    // The process lingers, which shows whether a closed consumer comes back to life.
    await this.platform.clock.sleep(this.#scene.random.pick([0, 0, 3_000]))
    this.#exit()
  }

  async #close(): Promise<void> {
    this.step()
    await this.#application.close()
    if (this.#state === 'exited') return
    this.#state = 'closed'
    demand(this.plan.hasFaults || this.#calls.length === 0, () => 'close returned while a handler was running')
  }

  get #calls(): Call[] {
    return [...this.#scene.ledger.calls].filter(({ member }) => member === this)
  }

  #exit(): void {
    if (this.#state === 'exited') return
    this.#state = 'exited'
    for (const call of this.#calls) this.#scene.ledger.end(call, false)
    this.#scene.world.node(this.name).kill()
    this.#onExit()
  }

  #pause(): void {
    const resume = this.#isPaused ? undefined : this.#application.pause?.()
    if (resume === undefined) return
    this.#isPaused = true
    this.platform.clock.setTimer(this.#scene.random.between([10, 4_000]), () => {
      this.#isPaused = false
      resume()
    })
  }

  #seek(): void {
    const { random, ledger, plan } = this.#scene
    const partition = { topic: TOPICS.input, partition: random.integer(plan.partitionCount) }
    const offset = Math.max(0, ledger.findFirstUnhandled(partition) - random.integer(4))
    if (!this.#application.seek?.(partition, offset)) return
    this.platform.logger.info({ ...partition, offset }, 'sought')
    ledger.allowRepeats((order) => partitionOf(order) === partitionOf(partition) && order.offset >= offset)
    this.onMoved([partition])
    this.#nextOffsets.set(partitionOf(partition), offset)
  }

  #checkDelivery({ orders, orderedBy }: Call): void {
    for (const order of orders) {
      const position = positionOf(order)
      demand(this.#state !== 'closed', () => `${position} was delivered after close`)
      if (this.#failed.delete(position)) this.onMoved([order])
      else if (orderedBy === 'key') {
        const earlier = this.#delivered.filter(
          (one) => one.key === order.key && partitionOf(one) === partitionOf(order),
        )
        demand(
          earlier.every(({ offset }) => offset < order.offset),
          () => `${position} is out of order for its key`,
        )
        this.#delivered.push(order)
      } else if (orderedBy === 'partition') {
        demand(!this.#isPaused, () => `${position} was delivered during a pause`)
        const expected = this.#nextOffsets.get(partitionOf(order)) ?? order.offset
        demand(order.offset === expected, () => `${position} was delivered instead of offset ${expected}`)
        this.#nextOffsets.set(partitionOf(order), order.offset + 1)
      }
    }
  }

  async #work(msMax = this.own.workMsMax): Promise<void> {
    const { random, world } = this.#scene
    this.step()
    const delayMs = Math.max(random.between([0, msMax]), this.#stalledUntilMs - world.nowMs)
    if (delayMs > 0) await this.platform.clock.sleep(delayMs)
  }

  async #bill(orders: readonly Order[], billing: Billing): Promise<void> {
    // A task that the previous, aborted transaction left behind. The output shows whether its record got through.
    void Promise.allSettled([this.#aborted?.send('late')])
    this.#aborted = billing
    await Promise.all(orders.map((order) => billing.send(`${order.id} ${positionOf(order)}`)))
    await this.#work(0)
    if (this.#scene.random.chance(0.5)) this.#failIfPlanned(orders)
    await billing.sendOffsets()
    await this.#work(0)
    this.#failIfPlanned(orders)
    this.#aborted = undefined
  }

  #failIfPlanned(orders: readonly Order[]): void {
    const { failuresLeft } = this.#scene
    const failing = orders.filter(({ id }) => failuresLeft.get(id)! > 0)
    for (const { id } of failing) failuresLeft.set(id, failuresLeft.get(id)! - 1)
    if (failing.length > 0) throw new InjectedFailure()
  }
}

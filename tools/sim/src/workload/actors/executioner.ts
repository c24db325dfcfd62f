import type { SeededRandom } from '@ottla/platform/simulated'
import { recoveryPointsOn } from '../../checkers/log/recovery-points.ts'
import { Violation } from '../../checkers/violation.ts'
import { hasDiskFaults, type LifePlan } from '../produce/produce-plan.ts'
import type { Scene } from '../produce/scene.ts'
import { disturb } from './disturbance.ts'
import type { Inspector } from './inspector.ts'

/** Starts, kills and restarts the broker according to the plan. */
export class Executioner {
  readonly #scene: Scene
  readonly #inspector: Inspector
  readonly #clients: readonly string[]
  readonly #random: SeededRandom

  constructor(scene: Scene, inspector: Inspector, clients: readonly string[]) {
    this.#scene = scene
    this.#inspector = inspector
    this.#clients = clients
    this.#random = scene.world.random.fork('executioner')
  }

  /** Starts the broker for the first time, with nothing to recover. */
  async start(): Promise<void> {
    const { broker } = this.#scene
    try {
      await broker.start()
    } catch (error) {
      throw new Violation('the broker does not start', { cause: error })
    }
  }

  /** Runs one broker incarnation with its faults, ends it, and restarts the broker. */
  async live(life: LifePlan): Promise<void> {
    const { world } = this.#scene
    const calm = disturb(this.#scene, life, this.#clients, this.#random)
    const flushes = life.flushesMs.map((delayMs) => world.after(delayMs, 'flush', () => this.#flush()))
    await world.sleep(life.lengthMs)
    for (const flush of flushes) flush.cancel()
    await this.#end(life.ending)
    calm()
    for (const { afterMs, ending } of life.interruptedStarts) {
      await Promise.race([this.start(), world.sleep(afterMs)])
      if (ending === 'crash') this.#crash()
      else this.#kill()
    }
    await this.start()
    await this.#takeStock()
  }

  /** Restarts the broker cleanly. No data may be lost, even if the machine loses power while the broker is down. */
  async restartCleanly(): Promise<void> {
    await this.#stop()
    if (this.#random.chance(0.5)) this.#crash()
    await this.start()
    await this.#takeStock()
  }

  /** Inspects the broker after a restart. After a power loss, clients wait until the surviving data is known. */
  async #takeStock(): Promise<void> {
    const { gate, lives, topics } = this.#scene
    if (topics.machineLife === lives.machine) {
      await this.#inspector.compareTopics()
      return
    }
    topics.machineLife = lives.machine
    await this.#inspector.surveyLoss()
    await this.#inspector.compareEverything({ timesPerPartition: 0 })
    gate.open()
  }

  async #end(ending: LifePlan['ending']): Promise<void> {
    if (ending === 'stop') {
      await this.#stop()
      return
    }
    if (ending.startsWith('stop')) {
      await Promise.race([this.#stop(), this.#scene.world.sleep(this.#random.between([0, 20]))])
    }
    if (ending.endsWith('crash')) this.#crash()
    else this.#kill()
  }

  async #stop(): Promise<void> {
    const { broker, lives, topics, plan } = this.#scene
    lives.process += 1
    lives.isStopping = true
    const ends = [...topics.partitions()].map((partition) => ({ partition, endOffset: partition.knownEnd }))
    try {
      await broker.stop()
    } catch (error) {
      if (!hasDiskFaults(plan)) throw new Violation('the broker does not stop', { cause: error })
      this.#kill()
      return
    }
    this.#beginProcessLife()
    if (hasDiskFaults(plan)) return
    for (const { partition, endOffset } of ends) partition.synced(endOffset)
  }

  #kill(): void {
    this.#scene.broker.kill()
    this.#beginProcessLife()
  }

  #crash(): void {
    const { broker, lives, gate, topics } = this.#scene
    // Records below a checkpointed recovery point must survive a power loss.
    for (const { topic, partition, offset } of recoveryPointsOn(broker.node.disk.volume, broker.directory)) {
      const namesakes = topics.all().filter(({ name }) => name === topic)
      // If the name was reused, the checkpoint entry may belong to the deleted topic.
      if (namesakes.length === 1) namesakes[0]!.partitions[partition]?.synced(offset)
    }
    gate.close()
    lives.machine += 1
    broker.crash()
    this.#beginProcessLife()
  }

  #beginProcessLife(): void {
    const { lives } = this.#scene
    lives.process += 1
    lives.isStopping = false
  }

  #flush(): void {
    const { broker, topics, plan, fail } = this.#scene
    // The broker has already exited because its only disk failed.
    if (broker.lastWords !== undefined) return
    const ends = [...topics.partitions()].map((partition) => ({ partition, endOffset: partition.knownEnd }))
    broker.broker.flush().then(
      () => {
        for (const { partition, endOffset } of ends) partition.synced(endOffset)
      },
      (error: unknown) => {
        if (!hasDiskFaults(plan)) fail(new Violation('the broker cannot sync its logs', { cause: error }))
      },
    )
  }
}

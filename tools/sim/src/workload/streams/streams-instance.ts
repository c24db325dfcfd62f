import { Client } from '@ottla/client'
import type { Clock } from '@ottla/platform'
import type { SeededRandom, SimulatedNode, World } from '@ottla/platform/simulated'
import { KafkaStreams, type Topology } from '@ottla/streams'
import { Violation } from '../../checkers/violation.ts'
import { SESSION_TIMEOUT_MS, type StreamsPlan } from './streams-plan.ts'
import { APPLICATION_ID, streamsProgram } from './streams-program.ts'

const STATE_DIR = '/state'

/** An injected application error. */
class PlannedFailure extends Error {}

export interface InstanceParts {
  readonly world: World
  readonly plan: StreamsPlan
  readonly bootstrapServers: string
  /** Builds the topology, which calls `onEvent` for each input record. The default is `streamsProgram`. */
  readonly program?: (onEvent: () => Promise<void> | undefined, clock: Clock) => Topology
  /** Fails the run. */
  onViolation(error: unknown): void
}

/** A simulated machine with one restartable instance of the application. */
export class StreamsInstance {
  readonly node: SimulatedNode
  app!: KafkaStreams
  /** When set, processing the next event throws. */
  mustThrow = false
  readonly #parts: InstanceParts
  readonly #random: SeededRandom
  #client!: Client

  constructor(name: string, parts: InstanceParts) {
    this.node = parts.world.node(name)
    this.#parts = parts
    this.#random = parts.world.random.fork(name)
  }

  /** Starts the instance without waiting for its startup, so that faults can also occur during startup. */
  start(): void {
    const { plan, bootstrapServers, onViolation, program = (onEvent) => streamsProgram(plan, onEvent) } = this.#parts
    const platform = this.node.restart()
    this.#client = new Client({ bootstrapServers, platform })
    const app = new KafkaStreams(
      program(() => this.#onEvent(), platform.clock),
      {
        ...plan.settings,
        applicationId: APPLICATION_ID,
        client: this.#client,
        disk: platform.disk,
        stateDir: STATE_DIR,
        consumer: {
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          heartbeatIntervalMs: 1_000,
          maxPollIntervalMs: 20_000,
          fetchMaxWaitMs: 500,
          ...(plan.isStatic && { groupInstanceId: this.node.name }),
        },
        onFailure: (error) => ((error as Error).cause instanceof PlannedFailure ? 'replace-thread' : 'shutdown-client'),
        onStateChange: (state) => {
          if (state === 'failed') onViolation(new Violation(`${this.node.name} has failed`, { cause: app.failure }))
        },
      },
    )
    this.app = app
    app.start().catch(onViolation)
  }

  async close(): Promise<void> {
    await this.app.close()
    await this.#client.close()
    this.node.kill()
  }

  loseDisk(): void {
    this.node.kill()
    this.node.disk.volume.remove(STATE_DIR)
  }

  /** Flips one bit in a state store file. */
  rot(): void {
    const { volume } = this.node.disk
    const filesIn = (path: string): string[] => {
      const found = volume.find(path)
      if (found?.kind === 'directory') return [...found.entries()].flatMap(([name]) => filesIn(`${path}/${name}`))
      return found !== undefined && volume.content(path).length > 0 ? [path] : []
    }
    // The global store has few files, which an even choice would hardly ever hit.
    const part = this.#random.pick(['/', '/global/'])
    const files = filesIn(STATE_DIR).filter((path) => path.includes(part))
    if (files.length > 0) this.node.disk.rot(this.#random.pick(files))
  }

  #onEvent(): Promise<void> | undefined {
    if (this.mustThrow) {
      this.mustThrow = false
      throw new PlannedFailure('the plan fails this event once')
    }
    const { workMs } = this.#parts.plan
    return workMs === 0 ? undefined : this.#client.clock.sleep(this.#random.between([0, workMs]))
  }
}

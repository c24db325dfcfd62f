import type { ScenarioBlock } from '@ottla/platform/testing'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { GroupScene } from './group-scene.ts'
import { parseCommand, type ScenarioCommand } from './scenario-command.ts'

export type Actions = Record<string, (command: ScenarioCommand) => Promise<void> | void>

/**
 * Runs the commands of a scenario and collects their output. It implements the commands that are common to all group
 * protocols.
 */
export class ScenarioRunner {
  readonly #scene: GroupScene
  #lines: string[] = []

  readonly #actions: Actions = {
    wait: ({ words }) => this.#scene.sleep(Number(words[0])),
    expire: () => this.#scene.operate((shard) => shard.expireOffsets()),
    reload: () => this.#scene.reload(),
    hold: () => {
      this.#scene.log.isHeld = true
    },
    release: () => this.#scene.log.release(),
    fail: ({ words }) => this.#scene.log.failNext(words[0] as ErrorName),
    timers: () => this.print(`${this.#scene.timers!.count} timers, ${this.#scene.shard!.waitingCount} wait`),
  }

  constructor(scene: GroupScene) {
    this.#scene = scene
  }

  /** Returns the output lines of each block. */
  play(blocks: readonly ScenarioBlock[], actions: Actions): Promise<string[][]> {
    return this.#scene.run(async () => {
      const played: string[][] = []
      for (const { commands } of blocks) {
        this.#lines = []
        for (const command of commands.map(parseCommand)) {
          const action = actions[command.name] ?? this.#actions[command.name]
          if (action === undefined) throw new Error(`no command ${command.name}`)
          await action(command)
          await this.#scene.settle()
        }
        played.push(this.#lines)
      }
      return played
    })
  }

  print(line: string): void {
    this.#lines.push(line)
  }

  /** Starts a request, and prints its outcome when it completes, which may be in a later block. */
  start(label: string, run: () => Promise<string>): void {
    run().then(
      (line) => this.print(`${label}: ${line}`),
      (error: unknown) => this.print(`${label}: ${error instanceof KafkaError ? `failed ${error.errorName}` : error}`),
    )
  }
}

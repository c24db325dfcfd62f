import type { ScenarioBlock } from '@ottla/platform/testing'
import { formatReplicaKey } from '../core/replica-key.ts'
import { RaftScene } from './raft-scene.ts'
import { endpointOf } from './scene-node.ts'

/** Runs the commands of a scenario file on numbered Raft nodes with an instantaneous network. */
export class RaftPlayer {
  readonly #scene = new RaftScene()

  readonly #actions: Record<string, (...words: string[]) => void> = {
    voters: (...ids) => this.#scene.begin(ids.map(Number), []),
    /** Starts static voters and observers: `nodes 1 2 3 watched by 4`. */
    nodes: (...words) => this.#scene.begin(...groupsIn(words)),
    /** Like `nodes`, but with a dynamic voter set. */
    'dynamic-nodes': (...words) => this.#scene.beginDynamic(...groupsIn(words)),
    /** Asks a leader to add a voter: `add 4 at 1`, or `add 4 at 1 disk1` with a given directory. */
    add: (id, _at, leaderId, directoryId) => {
      const node = this.#node(id)
      const voter = { id: node.id, directoryId: directoryId ?? node.directoryId }
      const endpoints = [endpointOf(node.id)]
      const more = { isAnsweredWhenCommitted: true, timeoutMs: 2000 }
      this.#scene.ask(Number(leaderId), `add ${id}`, { kind: 'add-voter', voter, endpoints, ...more })
    },
    /** Asks a leader to remove a voter: `remove 3-disk1 at 1`. */
    remove: (key, _at, leaderId) => {
      const [id, directoryId = ''] = key!.split('-')
      const voter = { id: Number(id), directoryId }
      this.#scene.ask(Number(leaderId), `remove ${key}`, { kind: 'remove-voter', voter })
    },
    /** Asks a leader to upgrade `kraft.version`: `upgrade 1 to 1`. */
    upgrade: (leaderId, _to, version) => {
      const request = { kind: 'upgrade', kraftVersion: Number(version), isDryRun: false } as const
      this.#scene.ask(Number(leaderId), `upgrade to ${version}`, request)
    },
    join: (id) => {
      this.#node(id).joinsByItself = true
    },
    who: () => {
      for (const [id, node] of this.#scene.nodes) {
        if (node.isRunning) this.#scene.print(`${id}: voters ${node.node.voters.map(formatReplicaKey).join(' ')}`)
      }
    },
    wait: (ms) => this.#scene.wait(Number(ms)),
    append: (id, ...values) => {
      for (const value of values) if (!this.#node(id).append(value)) this.#scene.print(`${id} does not lead`)
    },
    resign: (id) => this.#node(id).take({ kind: 'resign', epoch: this.#node(id).node.epoch }),
    stop: (id) => this.#node(id).take({ kind: 'stop' }),
    crash: (id) => this.#node(id).crash(),
    start: (id) => this.#node(id).start(),
    wipe: (id) => this.#node(id).wipe(),
    snapshot: (id) => this.#node(id).writeSnapshot(),
    trim: (id) => this.#node(id).trim(),
    cut: (...ids) => this.#scene.cut(ids.map(Number)),
    heal: () => this.#scene.heal(),
    'hold-sync': (id) => {
      this.#node(id).isSyncHeld = true
    },
    sync: (id) => {
      this.#node(id).isSyncHeld = false
      this.#node(id).sync()
    },
    logs: () => {
      for (const [id, node] of this.#scene.nodes) this.#scene.print(`${id}: ${node.formatLog()}`)
    },
  }

  /** Runs the blocks of commands from a scenario file, and returns the output lines of each block. */
  play(blocks: readonly ScenarioBlock[]): string[][] {
    return blocks.map(({ commands }) => {
      this.#scene.lines = []
      for (const [name = '', ...words] of commands) {
        const action = this.#actions[name]
        if (action === undefined) throw new Error(`unknown scenario command ${name}`)
        action(...words)
        this.#scene.settle()
      }
      return this.#scene.lines
    })
  }

  #node(id = '') {
    return this.#scene.node(Number(id))
  }
}

function groupsIn(words: readonly string[]): [number[], number[]] {
  const watched = words.indexOf('watched')
  if (watched === -1) return [words.map(Number), []]
  return [words.slice(0, watched).map(Number), words.slice(watched + 2).map(Number)]
}

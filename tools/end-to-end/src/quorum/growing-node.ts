import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BrokerProgram, ottla, ottlaFile, runProgram } from '@ottla/rig'

export interface GrowingNodeOptions {
  readonly id: number
  readonly roles: readonly ('broker' | 'controller')[]
  /** The cluster ID. Without one, the first start formats the directory as a single-node cluster. */
  readonly clusterId: string | undefined
  /** The settings that locate the controller quorum. */
  readonly quorum: Readonly<Record<string, string>>
  /** Additional flags for `ottla storage format`. */
  readonly formatFlags?: readonly string[]
}

const LISTENERS = { broker: 'PLAINTEXT', controller: 'CONTROLLER' } as const

/** Describes a node that is standalone or discovers its quorum. Each role has its own port. */
export function growingNode({ id, roles, clusterId, quorum, formatFlags = [] }: GrowingNodeOptions): BrokerProgram {
  const base = ottla()
  const fileIn = (folder: string) => join(folder, 'server.properties')
  return {
    name: `${roles.join(' and ')} ${id}`,
    settings: {},
    portCount: roles.length,
    async prepare(place) {
      await base.prepare(place)
      const settings = {
        'process.roles': roles.join(),
        'node.id': id,
        listeners: roles.map((role, index) => `${LISTENERS[role]}://127.0.0.1:${place.ports[index]}`).join(),
        'controller.listener.names': 'CONTROLLER',
        ...quorum,
        'log.dirs': join(place.folder, 'data'),
        ...place.settings,
      }
      const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
      writeFileSync(fileIn(place.folder), lines.join(''))
      if (clusterId === undefined) return
      const flags = ['--cluster-id', clusterId, '--config', fileIn(place.folder), '--ignore-formatted', ...formatFlags]
      const { code, stderr } = await runProgram(process.execPath, [ottlaFile(), 'storage', 'format', ...flags])
      if (code !== 0) throw new Error(`node ${id} could not be formatted: ${stderr}`)
    },
    command: ({ folder }) => ({ file: process.execPath, args: [ottlaFile(), 'broker', 'start', fileIn(folder)] }),
  }
}

import { type MetadataLogParts, metadataLogOn } from '@ottla/metadata/log'
import type { LogStore } from '@ottla/raft'
import { QuorumMember } from '../quorum/quorum-member.ts'
import { type ControllerOptions, type RunningController, startController } from '../server/quorum-controller.ts'

export interface LoneControllerOptions extends Omit<ControllerOptions, 'log' | 'quorum'> {
  readonly files: MetadataLogParts
  /** Stands in front of the log in `files`, where a test watches what is written. */
  readonly store?: LogStore
}

/** A controller without a node around it, which no other node can reach. It owns its quorum, and stops it as well. */
export async function startLoneController({
  files,
  store,
  ...options
}: LoneControllerOptions): Promise<RunningController> {
  const { config, clusterId, endpoints } = options
  const quorum = await QuorumMember.open({
    platform: options,
    config,
    clusterId,
    directoryId: 'b3R0bGEAAAFAAAAAAAAAAQ',
    endpoints,
    files,
    ...(store === undefined ? {} : { store }),
    transport: { send: () => Promise.reject(new Error('there is no other node')), close: async () => {} },
  })
  const running = await startController({ ...options, log: metadataLogOn(files), quorum })
  return {
    ...running,
    async stop() {
      await running.stop()
      await quorum.stop()
    },
  }
}

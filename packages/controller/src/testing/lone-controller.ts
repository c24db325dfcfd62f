import { type MetadataLogParts, metadataLogOn } from '@ottla/metadata/log'
import type { LogStore } from '@ottla/raft'
import { QuorumMember } from '../quorum/quorum-member.ts'
import { type ControllerOptions, type RunningController, startController } from '../server/quorum-controller.ts'

export interface LoneControllerOptions extends Omit<ControllerOptions, 'log' | 'quorum'> {
  readonly files: MetadataLogParts
  /** Replaces the log store on `files`, so that a test can observe the writes. */
  readonly store?: LogStore
}

/** Starts a single-voter controller without a node or a network, for tests. Stopping it also stops its quorum. */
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

import { alone } from '../group/membership.ts'
import { ConfigStore } from '../storage/config-store.ts'
import { ConnectorNotes } from '../storage/connector-notes.ts'
import type { OffsetStore } from '../storage/offset-store.ts'
import { memoryLog } from '../storage/record-log.ts'
import { StatusStore } from '../storage/status-store.ts'
import { Herder } from './herder.ts'
import type { WorkerBase } from './worker-parts.ts'

/** Creates the herder of a standalone worker, which keeps configs and statuses in memory. */
export function standaloneHerder(base: WorkerBase, offsets: OffsetStore, workerId: string): Herder {
  return new Herder({
    ...base,
    workerId,
    offsets,
    notes: new ConnectorNotes(offsets, base.platform.clock),
    membership: alone,
    configs: new ConfigStore(memoryLog, base.platform.clock),
    statuses: new StatusStore(memoryLog, base.platform),
    distributed: undefined,
    fencingWriter: undefined,
    hasPeerRequests: false,
  })
}

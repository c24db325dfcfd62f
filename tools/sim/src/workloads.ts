import { agedWorkload } from './workload/aged.ts'
import { applicationsWorkload } from './workload/applications.ts'
import { balanceModelWorkload, balanceWorkload } from './workload/balance.ts'
import { clientWorkload } from './workload/client.ts'
import { clusterWorkload } from './workload/cluster.ts'
import { consumersWorkload } from './workload/consumers.ts'
import { groupsWorkload } from './workload/groups.ts'
import { linksWorkload } from './workload/links.ts'
import { metadataWorkload } from './workload/metadata.ts'
import { operatorWorkload } from './workload/operator.ts'
import { processorWorkload } from './workload/processor.ts'
import { produceWorkload } from './workload/produce.ts'
import { queueWorkload } from './workload/queue.ts'
import { quorumWorkload } from './workload/quorum.ts'
import { shareWorkload } from './workload/share.ts'
import { sqlWorkload } from './workload/sql.ts'
import { sqlFlinkWorkload } from './workload/sql-flink.ts'
import { sqlFuzzWorkload } from './workload/sql-fuzz.ts'
import { sqlWindowsWorkload } from './workload/sql-windows.ts'
import { compactionWorkload, storageRacesWorkload, storageWorkload } from './workload/storage.ts'
import { streamsWorkload } from './workload/streams.ts'
import { tablesWorkload } from './workload/tables.ts'
import { tieredWorkload } from './workload/tiered.ts'
import { transactionsWorkload } from './workload/transactions.ts'
import type { Workload } from './workload.ts'

/** All workloads of the simulator. */
export const workloads: readonly Workload[] = [
  produceWorkload,
  storageWorkload,
  compactionWorkload,
  storageRacesWorkload,
  metadataWorkload,
  quorumWorkload,
  groupsWorkload,
  transactionsWorkload,
  clientWorkload,
  consumersWorkload,
  applicationsWorkload,
  clusterWorkload,
  shareWorkload,
  queueWorkload,
  tieredWorkload,
  operatorWorkload,
  agedWorkload,
  linksWorkload,
  balanceWorkload,
  balanceModelWorkload,
  streamsWorkload,
  processorWorkload,
  tablesWorkload,
  sqlWorkload,
  sqlWindowsWorkload,
  sqlFuzzWorkload,
  sqlFlinkWorkload,
]

import type { BrokerLifecycle } from '@ottla/controller'
import type { Part } from '@ottla/platform'
import { type BrokerFault, faultMetrics } from '../faults/broker-fault.ts'
import { FaultDetector } from '../faults/fault-detector.ts'
import { Handover } from '../faults/handover.ts'
import { PeerProbes } from '../faults/peer-probes.ts'
import { StepAside } from '../faults/step-aside.ts'
import type { ReplicaFetchers } from '../follower/replica-fetchers.ts'
import { observeTable } from '../instruments/read-metric.ts'
import type { IsrChanges } from '../replica/isr-changes.ts'
import type { LocalReplicas } from '../replica/local-replicas.ts'
import type { SocketServer } from '../server/socket-server.ts'
import type { Cluster } from './cluster.ts'
import type { NodeParts } from './node-parts.ts'

interface WatchedBroker {
  readonly replicas: LocalReplicas
  readonly fetchers: ReplicaFetchers
  readonly isrChanges: IsrChanges
  readonly server: () => SocketServer
  readonly registration: () => BrokerLifecycle
}

export interface FaultWatch extends Part {
  fault(): BrokerFault | undefined
  noteFollowerFetch(brokerId: number): void
}

/** Wires up the parts with which a half-broken broker steps aside. */
export function watchFaults(
  { options: { platform, config }, security, monitor }: NodeParts,
  cluster: Cluster,
  { replicas, fetchers, isrChanges, server, registration }: WatchedBroker,
): FaultWatch {
  const { clock, logger, metrics } = platform
  const image = () => cluster.metadata.image
  const partitions = () => replicas.partitions()
  const brokerEpoch = () => registration().brokerEpoch
  const probes = new PeerProbes({ platform, protection: security.toBrokers, config, image, brokerEpoch })
  const handover = new Handover(config.nodeId, isrChanges, partitions)
  const detector = new FaultDetector({
    clock,
    config,
    image,
    partitions,
    handover,
    probes,
    isMetadataFailing: () => monitor.metadataStorage.failure !== undefined && !cluster.isOnlyVoter,
    lastHeartbeatMs: () => registration().lastResponseMs,
    quietLeaders: (quietMs) => fetchers.findQuietLeaders(quietMs),
  })
  const setFenced = (isFenced: boolean) => {
    isrChanges.isHandingOver = isFenced
    registration().setFenced(isFenced)
  }
  const stepAside = new StepAside({ clock, logger, config, image, detector, handover, setFenced, server })
  let stopWaiting = () => {}
  let isStarted = false
  // A node that is the whole cluster has nobody to hand over to, and need not wake up for checks.
  const startInCluster = () => {
    if (isStarted || (cluster.isOnlyVoter && image().brokers.size === 1)) return
    isStarted = true
    stepAside.start()
  }
  return {
    name: 'fault watch',
    fault: () => stepAside.fault,
    noteFollowerFetch: (brokerId) => detector.noteFollowerFetch(brokerId),
    async start() {
      monitor.faults = stepAside
      observeTable(metrics, faultMetrics, stepAside)
      stopWaiting = cluster.metadata.onMoved(startInCluster)
      startInCluster()
    },
    async stop() {
      stopWaiting()
      stepAside.stop()
      probes.close()
    },
  }
}

import type { BrokerConfig } from '@ottla/broker-config'
import type { BrokerLifecycle } from '@ottla/controller'
import type { Part } from '@ottla/platform'
import type { OtherBrokers } from '../coordinator/other-brokers.ts'
import { type BrokerFault, faultMetrics } from '../faults/broker-fault.ts'
import { EarlyAcks } from '../faults/early-acks.ts'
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
  readonly others: () => OtherBrokers
  /** The settings with their dynamic values. */
  readonly currentConfig: () => BrokerConfig
  readonly server: () => SocketServer
  readonly registration: () => BrokerLifecycle
}

export interface FaultWatch extends Part {
  fault(): BrokerFault | undefined
  noteFetch: FaultDetector['noteFetch']
}

/** Wires up the parts with which a half-broken broker steps aside. */
export function watchFaults(
  { options: { platform, config }, security, monitor }: NodeParts,
  cluster: Cluster,
  { replicas, fetchers, isrChanges, others, currentConfig, server, registration }: WatchedBroker,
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
    stalledPeers: (stallMs) => [...fetchers.findQuietLeaders(stallMs), ...others().findStalled(stallMs)],
  })
  const earlyAcks = new EarlyAcks({
    clock,
    logger,
    partitions,
    maySetAside: () => currentConfig().uncleanHandoverEnable,
  })
  const stepAside = new StepAside({
    clock,
    logger,
    config,
    image,
    detector,
    handover,
    earlyAcks,
    server,
    setFenced: (isFenced, liveBrokerIds) => registration().setFenced(isFenced, liveBrokerIds),
    setMode: (mode) => {
      isrChanges.mode = mode
    },
  })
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
    noteFetch: (fetch) => detector.noteFetch(fetch),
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

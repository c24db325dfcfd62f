import type { BrokerConfig } from '@ottla/broker-config'
import { type EndpointImage, MetadataError, type MetadataPublisher, type MetadataRecord } from '@ottla/metadata'
import { type FoundMetadata, type MetadataLog, QuorumMetadata, replayLog, stateBefore } from '@ottla/metadata/log'
import type { Clock, Logger, Metrics, Random } from '@ottla/platform'
import { KafkaError, newUuid } from '@ottla/protocol'
import { type Controller, controllerBehind, type Submit } from '../api/controller.ts'
import { activate, checkFeatures, firstRecords } from '../operations/activation.ts'
import { type ControllerRegistration, registerController, registrationRequest } from '../operations/brokers.ts'
import type { QuorumMember } from '../quorum/quorum-member.ts'
import { OperationRunner } from '../runner/operation-runner.ts'
import { rejectUnguardedAcls } from './acl-guard.ts'
import { ActiveController } from './active-controller.ts'
import { isForQuorum, QuorumRequests } from './quorum-requests.ts'
import { unlessStopped } from './stoppable-wait.ts'

export interface ControllerOptions {
  readonly log: MetadataLog
  readonly quorum: QuorumMember
  readonly nodeId: number
  readonly clusterId: string
  /** The static settings, which supply the defaults of new topics. */
  readonly config: BrokerConfig
  /** This controller's endpoints, for its registration record. */
  readonly endpoints: readonly EndpointImage[]
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
  /** Whether the file system ignores case, so that no two topics may differ only in case. */
  readonly ignoresCase?: boolean
  /** Aborts the startup of a sole voter that is waiting for free disk space. */
  readonly stopSignal?: AbortSignal | undefined
}

export interface RunningController {
  /** The local controller. It rejects with NOT_CONTROLLER while another node is active. */
  readonly controller: Controller
  readonly submit: Submit
  readonly registration: ControllerRegistration
  readonly metadata: MetadataPublisher
  /** Finishes the queued operations and rejects later ones. The caller must close the quorum and the log. */
  stop(): Promise<void>
}

/**
 * Starts a controller. It replays committed records, and is the active controller while it leads the quorum. If this
 * node is the quorum's only voter, the promise resolves after it has replayed its log, started an epoch and published
 * the image. If there are several voters, the promise does not wait for that, because the other voters may start later.
 */
export async function startController(options: ControllerOptions): Promise<RunningController> {
  const { quorum, nodeId, clusterId, config, clock, random, logger, metrics } = options
  const isAlone = quorum.isOnlyVoter
  const { found, bootstrap } = await (isAlone ? loadAsSoleVoter(options) : loadAsOneOfSeveral(options))
  const metadata = new QuorumMetadata({ quorum, found, config, clock, logger, metrics })
  const { loader } = metadata
  const runner = new OperationRunner({
    quorum,
    loader,
    activate: (state) => activate(state, { hasOpenTransaction: loader.hasOpenTransaction, bootstrap }),
    ignoresCase: options.ignoresCase,
    config,
    clock,
    random,
    logger,
    metrics,
  })
  const registration = { controllerId: nodeId, incarnationId: newUuid(random), endpoints: options.endpoints }
  const active = new ActiveController({
    runner,
    loader,
    clusterId,
    registration,
    voterIds: () => quorum.voterIds,
    ownBrokerId: config.processRoles.includes('broker') ? nodeId : -1,
    config,
    clock,
    logger,
    metrics,
  })
  const stop = async () => {
    active.stop()
    await runner.stop()
    await metadata.stop()
  }
  let began: (error?: KafkaError) => void = () => {}
  const firstEpoch = new Promise<KafkaError | undefined>((resolve) => {
    began = resolve
  })
  metadata.start({
    becameLeader(epoch) {
      active.becameLeader(epoch)
      void beginEpoch(epoch, { runner, registration, logger }, began)
    },
    resigned: (reason) => active.resigned(reason),
  })
  try {
    const failure = isAlone ? await unlessStopped(firstEpoch, options.stopSignal) : undefined
    if (failure !== undefined) throw failure
  } catch (error) {
    await stop()
    throw error
  }
  const quorumRequests = new QuorumRequests(quorum, active.submit)
  const submit: Submit = (row, request, context) =>
    isForQuorum(row, request) ? quorumRequests.answer(row, request, context) : active.submit(row, request, context)
  return { submit, controller: controllerBehind(submit), registration, metadata: loader.published, stop }
}

/**
 * Runs at the start of a leader epoch, without waiting for a client request. It submits this controller's
 * registration, which also makes the controller's activation operation run first.
 */
async function beginEpoch(
  epoch: number,
  { runner, registration, logger }: { runner: OperationRunner; registration: ControllerRegistration; logger: Logger },
  began: (error?: KafkaError) => void,
): Promise<void> {
  try {
    await runner.run('begin an epoch', (state) =>
      state.image.controllers.get(registration.controllerId)?.incarnationId === registration.incarnationId
        ? { records: [], response: undefined }
        : registerController(state, registrationRequest(registration)),
    )
    logger.info({ epoch }, 'active controller')
    began()
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    logger.warn({ epoch, error }, 'this controller lost leadership before it became active')
    began(error)
  }
}

interface Found {
  readonly found: FoundMetadata
  /** The bootstrap records, or `undefined` if the cluster is already bootstrapped. */
  readonly bootstrap: readonly MetadataRecord[] | undefined
}

/**
 * Loads the metadata on a quorum's only voter, whose whole log counts as committed. Throws, before anything is written,
 * if the metadata has unsupported feature levels or ACLs that would be left unenforced on a reachable listener.
 */
async function loadAsSoleVoter({ log, config, logger }: ControllerOptions): Promise<Found> {
  const found = await replayLog(log)
  const { image, hasRecords } = found
  if (hasRecords) checkFeatures(image.features)
  if (image.acls.size > 0 && config.authorizerClassName === '') {
    rejectUnguardedAcls(image, config)
    const message = 'the metadata has ACLs that are not enforced: authorizer.class.name is not set'
    logger.warn({ acls: image.acls.size }, message)
  }
  return { found, bootstrap: hasRecords ? undefined : firstRecords(await log.readBootstrap()) }
}

/**
 * Loads the metadata on a controller whose quorum has several voters. A corrupt `bootstrap.checkpoint` is fatal only if
 * the log is still empty.
 */
async function loadAsOneOfSeveral({ log, quorum, logger }: ControllerOptions): Promise<Found> {
  const found = await stateBefore(quorum)
  try {
    return { found, bootstrap: firstRecords(await log.readBootstrap()) }
  } catch (error) {
    if (!(error instanceof MetadataError) || log.endOffset === 0) throw error
    logger.warn({ error }, 'bootstrap.checkpoint cannot be read, but is no longer needed')
    return { found, bootstrap: firstRecords(undefined) }
  }
}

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
import { refuseUnguardedAcls } from './acl-guard.ts'
import { ActiveController } from './active-controller.ts'
import { isForQuorum, QuorumRequests } from './quorum-requests.ts'
import { unlessStopped } from './stoppable-wait.ts'

export interface ControllerOptions {
  readonly log: MetadataLog
  readonly quorum: QuorumMember
  readonly nodeId: number
  readonly clusterId: string
  /** Static settings, which are the defaults of new topics. */
  readonly config: BrokerConfig
  /** Where this controller can be reached; goes into its registration record. */
  readonly endpoints: readonly EndpointImage[]
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
  /** Ends the start of an only voter that waits for room on its disk. */
  readonly stopSignal?: AbortSignal | undefined
}

export interface RunningController {
  /** Answers NOT_CONTROLLER while another node is the active controller. */
  readonly controller: Controller
  readonly submit: Submit
  readonly registration: ControllerRegistration
  readonly metadata: MetadataPublisher
  /** Finishes what is queued, refuses what comes later. Quorum and log stay open: they are their owner's to close. */
  stop(): Promise<void>
}

/**
 * A controller of a quorum. It follows what is committed, and while it leads it is the active one. The only voter has replayed its
 * log, begun an epoch and published the image when this resolves. One of several does not wait: the others may come later.
 */
export async function startController(options: ControllerOptions): Promise<RunningController> {
  const { quorum, nodeId, clusterId, config, clock, random, logger, metrics } = options
  const isAlone = quorum.isOnlyVoter
  const { found, bootstrap } = await (isAlone ? findAlone(options) : findAmongOthers(options))
  const metadata = new QuorumMetadata({ quorum, found, config, clock, logger, metrics })
  const { loader } = metadata
  const runner = new OperationRunner({
    quorum,
    loader,
    activate: (state) => activate(state, { hasOpenTransaction: loader.hasOpenTransaction, bootstrap }),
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
  /** An epoch begins with what an earlier one has left undone, whether a client asks for something or not. */
  const begin = async (epoch: number) => {
    try {
      await runner.run('begin an epoch', (state) =>
        state.image.controllers.get(nodeId)?.incarnationId === registration.incarnationId
          ? { records: [], response: undefined }
          : registerController(state, registrationRequest(registration)),
      )
      logger.info({ epoch }, 'active controller')
      began()
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      logger.warn({ epoch, error }, 'the epoch of this controller ended before it began to act')
      began(error)
    }
  }
  metadata.start({
    becameLeader(epoch) {
      active.becameLeader(epoch)
      void begin(epoch)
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
  const questions = new QuorumRequests(quorum, active.submit)
  const submit: Submit = (row, request, context) =>
    isForQuorum(row, request) ? questions.answer(row, request, context) : active.submit(row, request, context)
  return { submit, controller: controllerBehind(submit), registration, metadata: loader.published, stop }
}

interface Found {
  readonly found: FoundMetadata
  /** `undefined` where the cluster has begun. */
  readonly bootstrap: readonly MetadataRecord[] | undefined
}

/** What the only voter has in its log is committed. A folder that is refused stays as it was. */
async function findAlone({ log, config, logger }: ControllerOptions): Promise<Found> {
  const found = await replayLog(log)
  const { image, hasRecords } = found
  if (hasRecords) checkFeatures(image.features)
  if (image.acls.size > 0 && config.authorizerClassName === '') {
    refuseUnguardedAcls(image, config)
    const message = 'the folder has access rules (ACLs) that are not enforced: authorizer.class.name is not set'
    logger.warn({ acls: image.acls.size }, message)
  }
  if (image.unknownRecords.length > 0) {
    const records = image.unknownRecords.length
    logger.warn({ records }, 'metadata records of unknown types are kept and have no effect')
  }
  return { found, bootstrap: hasRecords ? undefined : firstRecords(await log.readBootstrap()) }
}

/** A damaged `bootstrap.checkpoint` matters to a cluster that has not begun, and to no other. */
async function findAmongOthers({ log, quorum, logger }: ControllerOptions): Promise<Found> {
  const found = await stateBefore(quorum)
  try {
    return { found, bootstrap: firstRecords(await log.readBootstrap()) }
  } catch (error) {
    if (!(error instanceof MetadataError) || log.endOffset === 0) throw error
    logger.warn({ error }, 'bootstrap.checkpoint cannot be read, and is not needed any more')
    return { found, bootstrap: firstRecords(undefined) }
  }
}

import { noteSituation } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import { Violation } from '../../checkers/violation.ts'
import type { Session } from '../actors/client-machine.ts'
import { hasDiskFaults } from './produce-plan.ts'
import type { Scene } from './scene.ts'

/** Checks that an error response is explained by a disk fault or a shutdown. */
export function demandExcuse(scene: Scene, session: Session, errorName: ErrorName, what: string): void {
  const { plan, lives } = scene
  if (hasDiskFaults(plan) && DISK_ERRORS.has(errorName)) return
  // A block of producer ids needs a write to the metadata log.
  const lacksIds = hasDiskFaults(plan) && what === 'InitProducerId' && errorName === 'COORDINATOR_LOAD_IN_PROGRESS'
  noteSituation('producer-ids-meet-failing-disk', lacksIds)
  if (lacksIds) return
  const isGoingDown = lives.isStopping || session.processLife < lives.process
  if (isGoingDown && STOPPING_ERRORS.has(errorName)) return
  throw new Violation(`${what} was rejected with ${errorName}`)
}

const DISK_ERRORS: ReadonlySet<ErrorName> = new Set(['KAFKA_STORAGE_ERROR'])
const STOPPING_ERRORS: ReadonlySet<ErrorName> = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_CONTROLLER',
  'KAFKA_STORAGE_ERROR',
  'LEADER_NOT_AVAILABLE',
  'BROKER_NOT_AVAILABLE',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  // The only broker cannot host new replicas after its disk has failed.
  'INVALID_REPLICATION_FACTOR',
])

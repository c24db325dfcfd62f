import type { ControllerContext } from '@ottla/controller'
import type { NodeContext } from '../../server/context.ts'

/** What the controller is told beside the request. A timeout counts from now; without one nothing runs out. */
export function controllerContext(context: NodeContext, timeoutMs?: number): ControllerContext {
  const { apiVersion, principal, clientHost, clientId, broker, connection } = context
  return {
    apiVersion,
    principal,
    clientHost,
    clientId,
    asksOn: connection.isForwarding === true,
    ...(timeoutMs === undefined ? {} : { deadlineMs: broker.clock.monotonicMs() + timeoutMs }),
  }
}

/** For APIs whose timeout Kafka ignores: one that has already run out does not fail the request. */
export function lenientControllerContext(context: NodeContext, timeoutMs: number): ControllerContext {
  return controllerContext(context, timeoutMs > 0 ? timeoutMs : undefined)
}
